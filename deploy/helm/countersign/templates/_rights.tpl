{{- /* Finds which names and rights this bot has in the cluster. The names are those of src/core/kube/installation.ts. */}}

{{- /* Takes a configuration and a separator, and gives the end of a name: nothing for the first bot of a cluster. */}}
{{- define "countersign.suffix" -}}
{{- with (index . 0).installation }}{{ index $ 1 }}{{ . }}{{ end }}
{{- end }}

{{- /* JSON: the list of objects in rbac.objects. */}}
{{- define "countersign.rbacObjects" -}}
{{- $objects := list }}
{{- range regexSplit `(?m)^---.*$` (.Values.rbac.objects | default "") -1 }}
  {{- with fromYaml . }}{{ $objects = append $objects . }}{{ end }}
{{- end }}
{{- toJson $objects }}
{{- end }}

{{- /* Takes a configuration. JSON: the list of resources that its grants can consist of. */}}
{{- define "countersign.grantResources" -}}
{{- $resources := list }}
{{- range (.access).roles }}
  {{- /* Helm reads the key `on` as true. The grant of a recorded role has no objects. */}}
  {{- if and (not .recorded) (eq (toString (get . "on" | default (get . "true") | default "kubernetes")) "kubernetes") }}
    {{- $resources = append $resources (ternary "clusterrolebindings" "rolebindings" (eq (toString .scope) "cluster")) }}
    {{- if contains "token" (toString .credential) }}{{ $resources = append $resources "serviceaccounts" }}{{ end }}
  {{- end }}
{{- end }}
{{- toJson $resources }}
{{- end }}

{{- /* JSON: the list of bindings that rbac.objects lets the bot make. It acts on the accepted configuration, which may be an older one. */}}
{{- define "countersign.bindable" -}}
{{- $created := list }}
{{- $binds := false }}
{{- range include "countersign.rbacObjects" . | fromJsonArray }}
  {{- range .rules }}
    {{- /* Grants bind roles by name. The right to bind any Role is for manifests. */}}
    {{- if and (has "bind" (.verbs | default list)) (or .resourceNames (ne (toString .resources) "[roles]")) }}{{ $binds = true }}{{ end }}
    {{- if has "create" (.verbs | default list) }}{{ $created = concat $created (.resources | default list) }}{{ end }}
  {{- end }}
{{- end }}
{{- $bindable := list }}
{{- range list "rolebindings" "clusterrolebindings" }}
  {{- if and $binds (has . $created) }}{{ $bindable = append $bindable . }}{{ end }}
{{- end }}
{{- toJson $bindable }}
{{- end }}

{{- /* Takes `resource`, `label` and the `namespace` of service accounts. Gives the name of an active grant's object, if there is one. */}}
{{- define "countersign.activeGrant" -}}
{{- $rbac := "rbac.authorization.k8s.io/v1" }}
{{- $kinds := dict "rolebindings" (list $rbac "RoleBinding" "") "clusterrolebindings" (list $rbac "ClusterRoleBinding" "") "serviceaccounts" (list "v1" "ServiceAccount" .namespace) }}
{{- $kind := get $kinds .resource }}
{{- $found := "" }}
{{- range (lookup (index $kind 0) (index $kind 1) (index $kind 2) "").items }}
  {{- if hasKey (.metadata.labels | default dict) $.label }}{{ $found = .metadata.name }}{{ end }}
{{- end }}
{{- $found }}
{{- end }}

{{- /* JSON: the `namespace` of grants, the `resources` that the reaper may delete, and those that are only `kept` for earlier grants. */}}
{{- define "countersign.reaper" -}}
{{- $config := fromYaml .Values.config }}
{{- $all := list "rolebindings" "clusterrolebindings" "serviceaccounts" }}
{{- $needed := include "countersign.grantResources" $config | fromJsonArray }}
{{- $namespace := print "countersign-grants" (include "countersign.suffix" (list $config "-")) }}
{{- $given := .Values.reaper.grantsNamespace | default "countersign-grants" }}
{{- if and (ne $given "countersign-grants") (not (has "serviceaccounts" $needed)) }}{{ $namespace = $given }}{{ end }}
{{- $namespace = ($config.access).namespace | default $namespace }}
{{- $wanted := concat $needed (include "countersign.bindable" . | fromJsonArray) (ternary $all list (eq (toString .Values.reaper.keep) "true")) }}

{{- /* `lookup` finds nothing in `helm template`, and so in Argo CD: that is what reaper.keep is for. */}}
{{- $installed := lookup "v1" "ConfigMap" .Release.Namespace (print .Release.Name "-config") }}
{{- $before := fromYaml (get ($installed.data | default dict) "countersign.yaml") | default dict }}
{{- if lookup "apps/v1" "Deployment" .Release.Namespace (print .Release.Name "-reaper" (include "countersign.suffix" (list $before "-"))) }}
  {{- $label := print "countersign.dev/grant" (include "countersign.suffix" (list $before ".")) }}
  {{- $isRenamed := ne (toString $before.installation) (toString $config.installation) }}
  {{- /* RBAC that Helm does not manage may let the bot grant until the new configuration is approved. */}}
  {{- if not (or .Values.rbac.objects $isRenamed) }}
    {{- $wanted = concat $wanted (include "countersign.grantResources" $before | fromJsonArray) }}
  {{- end }}
  {{- range $all }}
    {{- if or $isRenamed (not (has . $wanted)) }}
      {{- $grant := include "countersign.activeGrant" (dict "resource" . "label" $label "namespace" $namespace) }}
      {{- if and $grant $isRenamed }}
        {{- fail (printf "config: installation has changed, but %s is active, and the new reaper would not end it. Revoke all grants first, or wait until they have ended." $grant) }}
      {{- end }}
      {{- if $grant }}{{ $wanted = append $wanted . }}{{ end }}
    {{- end }}
  {{- end }}
{{- end }}

{{- /* A service account without its binding has no rights, and a role needs a resource. */}}
{{- if not (without $wanted "serviceaccounts") }}{{ $wanted = list }}{{ end }}
{{- $resources := list }}
{{- $kept := list }}
{{- range $all }}
  {{- if and $.Values.reaper.enabled (has . $wanted) }}
    {{- $resources = append $resources . }}
    {{- if not (has . $needed) }}{{ $kept = append $kept . }}{{ end }}
  {{- end }}
{{- end }}
{{- toJson (dict "namespace" $namespace "resources" $resources "kept" $kept) }}
{{- end }}
