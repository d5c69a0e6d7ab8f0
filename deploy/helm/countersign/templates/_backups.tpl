{{- /* The volume to which the bot writes its backups: docs/operate/backup.md#backups-in-a-cluster. */}}

{{- /* True if bots on several nodes mount it: replicas, or an old and a new pod during a rolling update. */}}
{{- define "countersign.sharesBackups" -}}
{{- if or (gt (int .Values.replicas) 1) (and .Values.database.secret (eq .Values.checkpoints.accessMode "ReadWriteMany")) }}true{{ end }}
{{- end }}

{{- /* A claim's access mode can't change, so the shared one has another name. The claim that is no longer used stays. */}}
{{- define "countersign.backupClaimSuffix" -}}
{{- if include "countersign.sharesBackups" . }}shared-backups{{ else }}backups{{ end }}
{{- end }}

{{- define "countersign.backupClaim" -}}
{{- .Values.backup.existingClaim | default (printf "%s-%s" .Release.Name (include "countersign.backupClaimSuffix" .)) }}
{{- end }}

{{- /* JSON: the bot's variables for its backups. */}}
{{- define "countersign.backupVariables" -}}
{{- $variables := dict }}
{{- if (.Values.backup).enabled }}
{{- $backup := .Values.backup }}
{{- $variables = dict
  "COUNTERSIGN_BACKUP_DIRECTORY" "/var/lib/countersign-backups"
  "COUNTERSIGN_BACKUP_KEEP" (int $backup.keep)
  "COUNTERSIGN_BACKUP_SCHEDULE" $backup.schedule
  "COUNTERSIGN_BACKUP_TIME_ZONE" ($backup.timeZone | default "Etc/UTC")
  "COUNTERSIGN_BACKUP_TIMEOUT_SECONDS" (int $backup.timeoutSeconds) }}
{{- end }}
{{- range .Values.env }}{{ $_ := unset $variables .name }}{{ end }}
{{- toJson $variables }}
{{- end }}
