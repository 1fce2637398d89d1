#!/usr/bin/env bash
# Runs one sweep or one grading as a Slurm job array, with one part per task.
#
#   sbatch --array=1-64 deploy/slurm-array.sh SCENARIO SEEDS FOLDER [more options of sweep]
#   sbatch --array=1-64 deploy/slurm-array.sh raft/nemesis 0..1000000 /shared/nemesis --coverage
#   pessimist merge /shared/nemesis/part-*.jsonl --out /shared/nemesis/whole.jsonl
#
#   sbatch --array=1-20 deploy/slurm-array.sh grade SUBMISSIONS FOLDER [more options of grade]
#   pessimist merge FOLDER/part-*.json --reports marks
#
# The first array must start at 1 and must not skip numbers. To run tasks again after they have ended, repeat the command with their
# numbers, such as --array=17 or --array=3,17. Each continues where it has stopped, as it does after --requeue.
#
# All machines must share the folder. Set PESSIMIST to the path of the program if it is not in PATH. PARTS overrides the number of parts.
#SBATCH --job-name=pessimist
#SBATCH --cpus-per-task=1
#SBATCH --requeue
set -euo pipefail
if [ $# -lt 3 ]; then
  echo "usage: sbatch --array=1-N $0 SCENARIO SEEDS FOLDER [more options of sweep]" >&2
  echo "       sbatch --array=1-N $0 grade SUBMISSIONS FOLDER [more options of grade]" >&2
  exit 2
fi
if [ -z "${SLURM_ARRAY_TASK_ID:-}" ] || [ -z "${SLURM_ARRAY_TASK_COUNT:-}" ]; then
  echo "$0 must run as a task of a job array; start it with: sbatch --array=1-N $0 $*" >&2
  exit 2
fi
task=$SLURM_ARRAY_TASK_ID folder=$3
mkdir -p "$folder"

# SLURM_ARRAY_TASK_COUNT is the number of tasks of this array, so it is 1 for --array=17: https://slurm.schedmd.com/job_array.html
# The folder therefore remembers the number of parts.
remembered=$folder/.parts
lowest=${SLURM_ARRAY_TASK_MIN:-1} highest=${SLURM_ARRAY_TASK_MAX:-$((task > SLURM_ARRAY_TASK_COUNT ? task : SLURM_ARRAY_TASK_COUNT))}
if [ -n "${PARTS:-}" ]; then
  parts=$PARTS
elif [ -f "$remembered" ]; then
  parts=$(cat "$remembered")
elif [ "$lowest" -eq 1 ] && [ "$highest" -eq "$SLURM_ARRAY_TASK_COUNT" ]; then
  parts=$highest
else
  echo "$folder has no number of parts yet: expected --array=1-N, or the variable PARTS=N before sbatch" >&2
  exit 2
fi
if [ "$lowest" -lt 1 ] || [ "$highest" -gt "$parts" ]; then
  echo "$folder is for the tasks 1 to $parts, found $lowest to $highest; for another number of parts, choose another folder" >&2
  exit 2
fi
if [ ! -f "$remembered" ]; then
  # Other tasks read the file at any time, so it appears whole.
  echo "$parts" >"$remembered.$task"
  mv -f "$remembered.$task" "$remembered"
fi

pessimist=${PESSIMIST:-pessimist}
options=(--partition "$task/$parts" --jobs "${SLURM_CPUS_PER_TASK:-1}" "${@:4}")
if [ "$1" = grade ]; then
  exec "$pessimist" grade "$2" --out "$folder/part-$task.json" "${options[@]}"
fi

# Status 1 (a run failed) and status 4 (a run was stopped) are results, which merge reports for the whole sweep. But 4 without a
# report means that the machine was short of memory, files or processes, so the part is unfinished.
status=0
report=$("$pessimist" sweep "$1" --seeds "$2" --out "$folder/part-$task.jsonl" "${options[@]}") || status=$?
printf '%s\n' "$report"
case $status in
  0 | 1) ;;
  4) [ -n "$report" ] || exit 4 ;;
  *) exit "$status" ;;
esac
