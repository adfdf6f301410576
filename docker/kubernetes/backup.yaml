# Backups. The brokers and this job take their settings from a secret:
#   kubectl create secret generic moldau-backup --from-literal=MOLDAU_BACKUP_URL=s3://BUCKET/PREFIX \
#     --from-literal=MOLDAU_BACKUP_INTERVAL_MS=300000 --from-literal=MOLDAU_BACKUP_REGION=... \
#     --from-literal=MOLDAU_BACKUP_ACCESS_KEY_ID=... --from-literal=MOLDAU_BACKUP_SECRET_ACCESS_KEY=...
# Then restart the brokers. To delete old backups, set suspend to false.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: moldau-prune
  labels: {app.kubernetes.io/name: moldau, app.kubernetes.io/component: backup}
spec:
  suspend: true
  schedule: "17 3 * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      template:
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          enableServiceLinks: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 1000
            runAsGroup: 1000
            seccompProfile: {type: RuntimeDefault}
          containers:
            - name: prune
              image: moldau:dev
              imagePullPolicy: IfNotPresent
              # --node limits the job to this cluster's own backups, also in a store that it shares with a drill.
              args: [backup, prune, --keep-days, "7", --node, "http://moldau-broker:9644"]
              envFrom:
                - secretRef: {name: moldau-backup}
              resources:
                requests: {cpu: 100m, memory: 384Mi}
                limits: {memory: 384Mi}
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: {drop: [ALL]}
