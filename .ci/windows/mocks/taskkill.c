// Ends processes with their children. The taskkill of Wine 8 refuses /T.
#include <windows.h>
#include <tlhelp32.h>

// Skips a process that is older than its parent, such as a service of Wine. Its real parent has ended, and another process has got
// the same number.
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
