# Runs one sweep as an indexed Kubernetes job, with one part per pod. A pod that replaces an evicted one continues its work.
#
# Fill in the image (see Dockerfile), the claim of a volume that all pods can write to (ReadWriteMany), the scenario and the seeds. The
# number of parts is in three places, which must agree.
#
# podReplacementPolicy delays a replacement until the old pod has ended. Even so, "more than one Pod could be started for the same index":
# https://kubernetes.io/docs/concepts/workloads/controllers/job/#completion-mode
# So no two pods write the same file. Each continues its own copy of the longest attempt, and renames it when it is complete. After the
# job, you can delete the folder attempts.
apiVersion: batch/v1
kind: Job
metadata:
  name: pessimist-sweep
spec:
  completionMode: Indexed
  completions: 64
  parallelism: 64
  backoffLimit: 64
  podReplacementPolicy: Failed
  template:
    spec:
      restartPolicy: Never
      securityContext:
        fsGroup: 65534
      containers:
        - name: sweep
          image: registry.example/pessimist:0.9.0
          command: ["/bin/sh", "-c"]
          args:
            - |
              set -e
              part=$((JOB_COMPLETION_INDEX + 1))
              mkdir -p /results/attempts
              longest=$(ls -S "/results/part-$part.jsonl" "/results/attempts/$part".* 2>/dev/null | head -n 1)
              own=$(mktemp "/results/attempts/$part.XXXXXXXX")
              chmod a+r "$own"
              # The file of a sweep can end anywhere, so another pod may still be writing it.
              [ -z "$longest" ] || cat "$longest" >"$own"
              # Status 1 (a run failed) and status 4 (a run was stopped) are results, so the part must not run again. But 4
              # without a report means that the pod was short of memory, files or processes, so the part is unfinished.
              status=0
              report=$(pessimist sweep "$SCENARIO" --seeds "$SEEDS" --partition "$part/$PARTS" --jobs 1 --out "$own") || status=$?
              printf '%s\n' "$report"
              case $status in
                0 | 1) ;;
                4) [ -n "$report" ] || exit 4 ;;
                *) exit "$status" ;;
              esac
              mv -f "$own" "/results/part-$part.jsonl"
          env:
            - name: SCENARIO
              value: "raft/nemesis"
            - name: SEEDS
              value: "0..1000000"
            - name: PARTS
              value: "64"
          resources:
            requests:
              cpu: "1"
              memory: 256Mi
          volumeMounts:
            - name: results
              mountPath: /results
      volumes:
        - name: results
          persistentVolumeClaim:
            claimName: pessimist-results
