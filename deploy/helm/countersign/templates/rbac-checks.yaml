{{- /* Refuses what `countersign rbac` printed for another account or another bot. Objects of the admin's own are left alone. */}}
{{- $config := fromYaml .Values.config }}
{{- if and (hasKey $config "installation") (not (kindIs "string" $config.installation)) }}
{{- fail "config: Helm does not read installation as a text. Put its value in quotes." }}
{{- end }}
{{- $manager := print "countersign-rbac" (include "countersign.suffix" (list $config ".")) }}
{{- $ownBinding := print "countersign" (include "countersign.suffix" (list $config ".")) }}
{{- $account := printf "%s/%s" .Release.Namespace .Values.serviceAccount.name }}
{{- $home := "" }}
{{- range $config.clusters }}{{ if and (kindIs "map" .) .inCluster }}{{ $home = .name }}{{ end }}{{ end }}
{{- range $config.clusters }}
  {{- if and (kindIs "map" .) .inCluster (kindIs "map" .secretReader) }}
    {{- if has $.Release.Namespace (toStrings (.secretReader.namespaces | default list)) }}
      {{- fail (printf "config: %s is the bot's namespace. Take it out of secretReader.namespaces." $.Release.Namespace) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- $again := printf "Write it again: countersign rbac --cluster %v --bot %s --write" ($home | default "NAME") $account }}
{{- range include "countersign.rbacObjects" . | fromJsonArray }}
  {{- $printedFor := toString (get ((.metadata).labels | default dict) "app.kubernetes.io/managed-by") }}
  {{- if hasPrefix "countersign-rbac" $printedFor }}
    {{- if ne $printedFor $manager }}
      {{- fail (printf "rbac.objects: %s is for a bot with another installation than the configuration has. %s" .metadata.name $again) }}
    {{- end }}
    {{- if and (eq .metadata.name (print $ownBinding ":secret-reader")) (eq (toString .metadata.namespace) $.Release.Namespace) }}
      {{- fail (printf "rbac.objects: it lets the Secret reader read the bot's namespace. Take %s out of secretReader.namespaces. %s" $.Release.Namespace $again) }}
    {{- end }}
    {{- $isOwn := eq .metadata.name $ownBinding }}
    {{- range .subjects }}
      {{- $isAccount := eq .kind "ServiceAccount" }}
      {{- $name := ternary (printf "%v/%v" .namespace .name) (toString .name | trimPrefix "system:serviceaccount:" | replace ":" "/") $isAccount }}
      {{- /* Without inCluster, the bot may be a user of a kubeconfig here. */}}
      {{- if and (or $isAccount (and $isOwn $home)) (ne $name $account) }}
        {{- fail (printf "rbac.objects: it gives the bot's rights to %s, but this release runs as %s. %s" (ternary $name .name $isAccount) $account $again) }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}
{{- /* An empty file looks like the default. The ConfigMap is asked, since whoever installs without RBAC may not read bindings. */}}
{{- if not (or (include "countersign.rbacObjects" . | fromJsonArray) .Values.rbac.allowRemoval) }}
  {{- $installed := lookup "v1" "ConfigMap" .Release.Namespace (print .Release.Name "-config") }}
  {{- if hasKey (($installed.metadata).annotations | default dict) "countersign.dev/has-rbac" }}
    {{- fail (printf "rbac.objects: it is empty, so this upgrade would remove all of the bot's rights. If you mean that, set rbac.allowRemoval. %s" $again) }}
  {{- end }}
{{- end }}
