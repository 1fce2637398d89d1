#!/usr/bin/env bash
# Runs one sweep on all cores of one or more machines with GNU parallel. After an interruption, run it again to resume the sweep.
#
#   deploy/parallel.sh SCENARIO SEEDS PARTS FOLDER [more options of sweep]
#   deploy/parallel.sh raft/nemesis 0..1000000 64 /shared/nemesis --coverage
#
# Set PESSIMIST to the path of the program if it is not in PATH. PARALLEL_OPTIONS is passed to parallel, for example
# "--sshlogin server1,server2"; in that case all machines must share the folder.
set -euo pipefail
if [ $# -lt 4 ]; then
  echo "usage: $0 SCENARIO SEEDS PARTS FOLDER [more options of sweep]" >&2
  exit 2
fi
scenario=$1 seeds=$2 parts=$3 folder=$4
shift 4
pessimist=${PESSIMIST:-pessimist}
mkdir -p "$folder"

# Status 1 (a run failed) and status 4 (a run was stopped) are results, which merge reports for the whole sweep. But 4 without a
# report means that the machine was short of memory, files or processes, so the part is unfinished.
part() {
  local report status=0
  report=$("$1" sweep "$2" --seeds "$3" --partition "$4/$5" --jobs 1 --out "$6/part-$4.jsonl" "${@:7}") || status=$?
  case $status in
    0 | 1) ;;
    4) [ -n "$report" ] || exit 4 ;;
    *) exit "$status" ;;
  esac
}
export -f part
# --quote keeps arguments with spaces whole.
# shellcheck disable=SC2086
seq 1 "$parts" | SHELL=$(type -p bash) parallel ${PARALLEL_OPTIONS:-} --halt soon,fail=1 --env part --quote \
  part "$pessimist" "$scenario" "$seeds" {} "$parts" "$folder" "$@"
files=()
for number in $(seq 1 "$parts"); do files+=("$folder/part-$number.jsonl"); done
exec "$pessimist" merge "${files[@]}" --out "$folder/whole.jsonl"
