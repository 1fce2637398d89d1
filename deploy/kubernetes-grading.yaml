# Grades a class as an indexed Kubernetes job, with one part per pod. Afterwards: pessimist merge part-*.json --reports marks
#
# Fill in the image (see Dockerfile), the assignment, and the claims of two volumes: one with the folder submissions and students.csv,
# and one that all pods can write to (ReadWriteMany). The number of parts is in three places, which must agree. Create the secret with:
#
#   kubectl create secret generic pessimist --from-literal=secret="$PESSIMIST_SECRET"
#
# Two pods can run for one index (see kubernetes-job.yaml). That does no harm here: grade writes a file of its own and renames it.

# The pods get no network, if the cluster enforces such policies. The policy comes first, so that it exists before any pod starts.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: pessimist-grading
spec:
  podSelector:
    matchLabels:
      app: pessimist-grading
  policyTypes: ["Ingress", "Egress"]
---
apiVersion: batch/v1
kind: Job
metadata:
  name: pessimist-grading
spec:
  completionMode: Indexed
  completions: 20
  parallelism: 20
  backoffLimit: 20
  podReplacementPolicy: Failed
  template:
    metadata:
      labels:
        app: pessimist-grading
    spec:
      restartPolicy: Never
      # The pods run the code of students, which must not reach the cluster.
      automountServiceAccountToken: false
      securityContext:
        fsGroup: 65534
      containers:
        - name: grade
          image: registry.example/pessimist:0.9.0
          command: ["/bin/sh", "-c"]
          args:
            - |
              part=$((JOB_COMPLETION_INDEX + 1))
              pessimist grade /class/submissions --assignment "$ASSIGNMENT" --roster /class/students.csv --jobs 1 \
                --allow-unconfined --partition "$part/$PARTS" --out "/results/part-$part.json"
          env:
            - name: ASSIGNMENT
              value: "gossip"
            - name: PARTS
              value: "20"
            - name: PESSIMIST_SECRET
              valueFrom:
                secretKeyRef:
                  name: pessimist
                  key: secret
          resources:
            requests:
              cpu: "1"
              memory: 2Gi
          volumeMounts:
            - name: class
              mountPath: /class
              readOnly: true
            - name: results
              mountPath: /results
      volumes:
        - name: class
          persistentVolumeClaim:
            claimName: pessimist-class
            readOnly: true
        - name: results
          persistentVolumeClaim:
            claimName: pessimist-results
