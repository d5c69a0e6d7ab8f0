{{- /* The way from a job's pod, such as the audit export's, to the bot's store. */}}
{{- /* A "job" has `root`, the `key` of its values, a `title` for messages, and its own `env`. */}}

{{- /* The variables that say where the store is, and the job's own. */}}
{{- define "countersign.jobEnv" -}}
{{- $ofBot := dict }}
{{- range (first (include "countersign.pod" .root | fromYaml).spec.containers).env }}{{ $_ := set $ofBot .name . }}{{ end }}
{{- $urlEnv := $ofBot.COUNTERSIGN_DATABASE_URL_ENV.value | default "DATABASE_URL" }}
{{- $pins := list "COUNTERSIGN_DATA_DIRECTORY" "COUNTERSIGN_CHECKPOINTS" "COUNTERSIGN_DATABASE_URL_ENV" "COUNTERSIGN_DATABASE_CA_FILE" }}
{{- $own := dict }}
{{- range .env }}{{ $_ := set $own .name . }}{{ end }}
{{- if and (hasKey (fromYaml .root.Values.config) "database") (not (hasKey $ofBot $urlEnv)) (not (hasKey $own $urlEnv)) }}
{{- fail (printf "%s.env: the %s needs %s, and gets nothing from envFrom, which may hold Slack's tokens. Add it to %s.env, or set database.secret." .key .title $urlEnv .key) }}
{{- end }}
{{- /* In this order, since $(NAME) in a value finds only earlier variables. */}}
{{- $env := .env | default list }}
{{- range concat (list "COUNTERSIGN_CONFIG" $urlEnv) $pins }}
{{- if and (hasKey $ofBot .) (not (hasKey $own .)) }}{{ $env = append $env (get $ofBot .) }}{{ end }}
{{- end }}
{{- toYaml $env }}
{{- end }}

{{- /* JSON: `mounts` and `volumes` of the bot that a job may need. Of Secrets, only the public key and the database's CA. */}}
{{- define "countersign.jobStorage" -}}
{{- $bot := (include "countersign.pod" .root | fromYaml).spec }}
{{- $caFile := "" }}
{{- range include "countersign.jobEnv" . | fromYamlArray }}
{{- if eq .name "COUNTERSIGN_DATABASE_CA_FILE" }}{{ $caFile = .value | default "" }}{{ end }}
{{- end }}
{{- $ofBot := dict }}
{{- range $bot.volumes }}{{ $_ := set $ofBot .name . }}{{ end }}
{{- $mounts := list }}
{{- $volumes := dict }}
{{- range $mount := (first $bot.containers).volumeMounts }}
  {{- $volume := get $ofBot $mount.name | default dict }}
  {{- $folder := printf "%s/" (trimSuffix "/" $mount.mountPath) }}
  {{- if eq $mount.name "keys" }}
    {{- $_ := set $volume.secret "items" (list (dict "key" "audit.vkey" "path" "audit.vkey")) }}
  {{- else if eq $mount.name "checkpoints" }}
    {{- $_ := set $mount "readOnly" true }}
  {{- else if or (has $mount.name (list "data" "tmp" "plugin-files")) $volume.configMap (eq $caFile $mount.mountPath) }}
    {{- /* As they are. A ConfigMap may hold runbooks, without which the configuration does not load. */}}
  {{- else if hasPrefix $folder $caFile }}
    {{- $subPath := list $mount.subPath (trimPrefix $folder $caFile) | compact | join "/" }}
    {{- $mount = dict "name" $mount.name "mountPath" $caFile "subPath" $subPath "readOnly" true }}
  {{- else }}
    {{- $mount = dict }}
  {{- end }}
  {{- with $mount }}{{ $mounts = append $mounts . }}{{ $_ := set $volumes .name $volume }}{{ end }}
{{- end }}
{{- $sorted := list }}
{{- range $volumes }}{{ $sorted = append $sorted . }}{{ end }}
{{- toJson (dict "mounts" $mounts "volumes" $sorted) }}
{{- end }}

{{- /* JSON. Takes `root` and `isWithBot`. Pods share a ReadWriteOnce volume only on one node, and SQLite's locks hold only there. */}}
{{- define "countersign.jobAffinity" -}}
{{- $affinity := pick (.root.Values.affinity | default dict) "nodeAffinity" }}
{{- if .isWithBot }}
{{- $withBot := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (include "countersign.selector" .root | fromYaml)) }}
{{- $_ := set $affinity "podAffinity" (dict "requiredDuringSchedulingIgnoredDuringExecution" (list $withBot)) }}
{{- end }}
{{- toJson $affinity }}
{{- end }}

{{- /* JSON: the egress rules by which a job reaches the database; none for SQLite. */}}
{{- define "countersign.jobEgress" -}}
{{- $variables := dict }}
{{- range include "countersign.jobEnv" . | fromYamlArray }}{{ $_ := set $variables .name . }}{{ end }}
{{- $egress := list }}
{{- /* The chart can't tell which of the bot's rules leads to the database. A metadata service would give the pod a cloud identity. */}}
{{- if hasKey $variables ($variables.COUNTERSIGN_DATABASE_URL_ENV.value | default "DATABASE_URL") }}
{{- range include "countersign.botEgress" .root | fromJsonArray }}
{{- if not (contains `"cidr":"169.254.` (toJson .)) }}{{ $egress = append $egress . }}{{ end }}
{{- end }}
{{- end }}
{{- toJson $egress }}
{{- end }}
