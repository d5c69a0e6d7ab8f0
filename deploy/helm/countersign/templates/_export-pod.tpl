{{- /* The pod of the audit export. It takes only what is named here from the bot's pod, so a new secret of the bot stays out. */}}
{{- define "countersign.exportPod" -}}
{{- $export := .Values.auditExport }}
{{- $bot := (include "countersign.pod" . | fromYaml).spec }}
{{- $job := dict "root" . "key" "auditExport" "title" "export" "env" (include "countersign.exportEnv" . | fromJsonArray) }}
{{- $storage := include "countersign.jobStorage" $job | fromJson }}
{{- $unneeded := list "keys" "checkpoints" }}
{{- $labels := include "countersign.sideLabels" (dict "root" . "role" "audit-export") | fromYaml }}
metadata:
  labels: {{- toYaml (merge $labels ($export.podLabels | default dict)) | nindent 4 }}
  {{- with $export.podAnnotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  restartPolicy: Never
  automountServiceAccountToken: false # a cloud identity brings a token of its own
  {{- with $export.serviceAccountName }}
  serviceAccountName: {{ quote . }}
  {{- end }}
  {{- toYaml (pick $bot "securityContext" "imagePullSecrets" "priorityClassName" "nodeSelector" "tolerations") | nindent 2 }}
  {{- with include "countersign.jobAffinity" (dict "root" . "isWithBot" (not .Values.database.secret)) | fromJson }}
  affinity: {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with $export.initContainers }}
  initContainers: {{- toYaml . | nindent 4 }}
  {{- end }}
  containers:
    - name: export
      {{- toYaml (pick (first $bot.containers) "image" "imagePullPolicy" "securityContext") | nindent 6 }}
      args:
        - audit
        - export
        - {{ printf "--to=%s" $export.to | quote }}
        {{- /* A position belongs to one receiver, so a new receiver gets the whole log. */}}
        - --state=/var/lib/countersign-export/{{ sha256sum $export.to | trunc 12 }}-{{ int $export.generation }}.json
        {{- if $export.failIfRejected }}
        - --fail-if-rejected
        {{- end }}
        {{- if $export.ca.secret }}
        - {{ printf "--ca=/etc/countersign/export-ca/%s" $export.ca.key | quote }}
        {{- end }}
      env: {{- include "countersign.jobEnv" $job | nindent 8 }}
      resources: {{- toYaml $export.resources | nindent 8 }}
      volumeMounts:
        - { name: export-position, mountPath: /var/lib/countersign-export }
        {{- if $export.ca.secret }}
        - { name: export-ca, mountPath: /etc/countersign/export-ca, readOnly: true }
        {{- end }}
        {{- range concat $storage.mounts ($export.extraVolumeMounts | default list) }}
        {{- if not (has .name $unneeded) }}
        - {{ toJson . }}
        {{- end }}
        {{- end }}
  volumes:
    - name: export-position
      persistentVolumeClaim: { claimName: {{ $export.existingClaim | default (printf "%s-audit-export" .Release.Name) }} }
    {{- with $export.ca }}{{- if .secret }}
    - name: export-ca
      secret: { secretName: {{ quote .secret }}, defaultMode: 0440, items: [{ key: {{ quote .key }}, path: {{ quote .key }} }] }
    {{- end }}{{- end }}
    {{- range concat $storage.volumes ($export.extraVolumes | default list) }}
    {{- if not (has .name $unneeded) }}
    - {{ toJson . }}
    {{- end }}
    {{- end }}
{{- end }}

{{- /* JSON: auditExport.secrets and auditExport.env, as a container's variables. */}}
{{- define "countersign.exportEnv" -}}
{{- $env := list }}
{{- range .Values.auditExport.secrets }}
{{- $env = append $env (dict "name" .env "valueFrom" (dict "secretKeyRef" (dict "name" .secret "key" .key))) }}
{{- end }}
{{- toJson (concat $env (.Values.auditExport.env | default list)) }}
{{- end }}

{{- /* JSON: the rules that a bot would get whose only addresses are the receiver and those in auditExport.env. */}}
{{- define "countersign.receiverEgress" -}}
{{- $export := .Values.auditExport }}
{{- $receiver := regexReplaceAll `^otlp\+` $export.to "" }}
{{- if hasPrefix "syslog" $export.to }}
  {{- $server := (urlParse $export.to).host }}
  {{- $usualPort := ternary ":6514" ":601" (hasPrefix "syslog+tls" $export.to) }}
  {{- $receiver = print "tls://" $server (ternary "" $usualPort (regexMatch `:\d+$` $server)) }}
{{- end }}
{{- $env := append (include "countersign.exportEnv" . | fromJsonArray) (dict "name" "auditExport.to" "value" $receiver) }}
{{- $policy := merge (pick $export "egress" "cloudIdentity") (pick .Values.networkPolicy "enabled" "egressPorts" "fromConfig") }}
{{- $values := dict "config" "{}" "env" $env "networkPolicy" $policy "database" dict "serviceAccount" dict "http" dict }}
{{- include "countersign.botEgress" (dict "Values" $values "Release" .Release "Chart" .Chart "Template" .Template) }}
{{- end }}
