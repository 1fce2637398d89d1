// Ends processes with their children. The taskkill of Wine 8 refuses /T.
#include <windows.h>
#include <tlhelp32.h>

// A process keeps the number of a parent that has ended, and numbers are used again. So one that is older than its parent is no child:
// it can be one of Wine's services.
static void end(DWORD id, FILETIME parent_start) {
  HANDLE all = CreateToolhelp32Snapshot(TH32CS_SNAPPROCESS, 0);
  HANDLE process = OpenProcess(PROCESS_TERMINATE | PROCESS_QUERY_INFORMATION, 0, id);
  PROCESSENTRY32 other = {.dwSize = sizeof other};
  FILETIME start, unused;
  if (!process || !GetProcessTimes(process, &start, &unused, &unused, &unused)) return;
  if (CompareFileTime(&start, &parent_start) <= 0 || !TerminateProcess(process, 1)) return;
  for (BOOL more = Process32First(all, &other); more; more = Process32Next(all, &other))
    if (other.th32ParentProcessID == id) end(other.th32ProcessID, start);
}

int main(int count, char **words) {
  for (int i = 1; i < count; i++)
    if (atoi(words[i])) end(atoi(words[i]), (FILETIME){0});
}
