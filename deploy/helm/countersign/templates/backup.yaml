{{- /* Takes a backup on a schedule, onto a volume that outlives the release: docs/operate/backup.md#backups-in-a-cluster. */}}
{{- if (.Values.backup).enabled }}
{{- $backup := .Values.backup }}
{{- if not (and $backup.schedule $backup.keep $backup.maxAgeHours $backup.timeoutSeconds) }}
{{- fail "backup: the chart's defaults are missing, as after --reuse-values from an older chart. Use --reset-then-reuse-values." }}
{{- end }}
{{- if eq .Values.checkpoints.accessMode "ReadWriteOncePod" }}
{{- fail "checkpoints.accessMode: the backup's pod reads the checkpoints, and ReadWriteOncePod lets only the bot mount them. Use a ReadWriteOnce volume, or set backup.enabled to false." }}
{{- end }}
{{- if and $backup.existingClaim (has $backup.existingClaim (list .Values.data.existingClaim .Values.checkpoints.existingClaim (printf "%s-data" .Release.Name) (printf "%s-checkpoints" .Release.Name))) }}
{{- fail (printf "backup.existingClaim: %s holds the data or the checkpoints, and the backups would be lost with them. Name a volume of their own." $backup.existingClaim) }}
{{- end }}
{{- $side := dict "root" $ "role" "backup" }}
{{- /* A CronJob's name has at most 52 characters. */}}
{{- $name := printf "%s-backup" (.Release.Name | trunc 45 | trimSuffix "-" | trimSuffix ".") }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "countersign.sideLabels" $side | nindent 4 }}
spec:
  schedule: {{ quote $backup.schedule }}
  timeZone: {{ $backup.timeZone | default "Etc/UTC" | quote }}
  suspend: {{ (.Values.maintenance).enabled | default false }}
  concurrencyPolicy: Forbid
  successfulJobsHistoryLimit: 1
  failedJobsHistoryLimit: 1
  jobTemplate:
    metadata:
      labels: {{- include "countersign.sideLabels" $side | nindent 8 }}
    spec:
      backoffLimit: 2
      activeDeadlineSeconds: {{ int $backup.timeoutSeconds }} # or a pod that finds no node would block all later backups
      template: {{- include "countersign.backupPod" . | trim | nindent 8 }}
{{- if not $backup.existingClaim }}
---
{{ include "countersign.claim" (dict "root" $ "name" "backups" "volume" $backup "accessMode" "ReadWriteOnce") }}
{{- end }}
{{- if .Values.networkPolicy.enabled }}
{{- $egress := include "countersign.jobEgress" (dict "root" . "key" "backup" "title" "backup" "env" $backup.env) | fromJsonArray }}
---
{{ include "countersign.sidePolicy" (set $side "egress" (concat $egress ($backup.egress | default list))) }}
{{- end }}
{{- if .Values.monitoring.rules.enabled }}
{{- $of := printf `{namespace="%s", cronjob="%s"}` .Release.Namespace $name }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ .Release.Name }}-backup
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "countersign.sideLabels" $side | nindent 4 }}
    {{- with .Values.monitoring.rules.labels }}{{- toYaml . | nindent 4 }}{{- end }}
spec:
  groups:
    - name: countersign-backup
      rules:
        - alert: CountersignBackupOld
          # From kube-state-metrics. Before the first backup, the CronJob's age counts. Without any metric, nobody would notice.
          expr: >-
            time() - max by (namespace, cronjob) (kube_cronjob_status_last_successful_time{{ $of }} or kube_cronjob_created{{ $of }})
            > {{ int $backup.maxAgeHours }} * 3600 or absent(kube_cronjob_created{{ $of }})
          for: 15m
          labels: { severity: ticket }
          annotations:
            summary: No backup of the bot is known to have succeeded in the last {{ int $backup.maxAgeHours }} hours.
            runbook: docs/operate/backup.md#countersignbackupold
{{- end }}
{{- end }}
