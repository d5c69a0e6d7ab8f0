{{- /* The pod of a scheduled backup. It takes only what is named here from the bot's pod, so a new secret of the bot stays out. */}}
{{- define "countersign.backupPod" -}}
{{- $backup := .Values.backup }}
{{- $bot := (include "countersign.pod" . | fromYaml).spec }}
{{- $container := first $bot.containers }}
{{- $job := dict "root" . "key" "backup" "title" "backup" "env" $backup.env }}
{{- $storage := include "countersign.jobStorage" $job | fromJson }}
{{- $labels := include "countersign.sideLabels" (dict "root" . "role" "backup") | fromYaml }}
metadata:
  labels: {{- toYaml (merge $labels ($backup.podLabels | default dict)) | nindent 4 }}
  {{- with $backup.podAnnotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  {{- toYaml (pick $bot "securityContext" "imagePullSecrets" "priorityClassName" "nodeSelector" "tolerations") | nindent 2 }}
  {{- $sharesCheckpoints := or (eq .Values.checkpoints.accessMode "ReadWriteMany") (gt (int .Values.replicas) 1) }}
  {{- with include "countersign.jobAffinity" (dict "root" . "isWithBot" (not (and .Values.database.secret $sharesCheckpoints))) | fromJson }}
  affinity: {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with $backup.initContainers }}
  initContainers: {{- toYaml . | nindent 4 }}
  {{- end }}
  containers:
    - name: backup
      {{- toYaml (pick $container "image" "imagePullPolicy" "securityContext") | nindent 6 }}
      args: [backup, --to-directory, /var/lib/countersign-backups, --keep, {{ int $backup.keep | quote }}]
      env: {{- include "countersign.jobEnv" $job | nindent 8 }}
      resources: {{- toYaml $backup.resources | nindent 8 }}
      volumeMounts:
        - { name: backups, mountPath: /var/lib/countersign-backups }
        {{- toYaml (concat $storage.mounts ($backup.extraVolumeMounts | default list)) | nindent 8 }}
  volumes:
    - name: backups
      persistentVolumeClaim: { claimName: {{ include "countersign.backupClaim" . }} }
    {{- toYaml (concat $storage.volumes ($backup.extraVolumes | default list)) | nindent 4 }}
{{- end }}
