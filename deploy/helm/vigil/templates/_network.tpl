{{/*
"true" if a NetworkPolicy other than the chart's restricts who reaches the data pods. Policies add up, so one that admitted
all clients would undo it.
*/}}
{{- define "vigil.isolated" -}}
{{- $labels := (include "vigil.components" . | fromYaml).server.selector }}
{{- $isolated := false }}
{{- range lookup "networking.k8s.io/v1" "NetworkPolicy" .Release.Namespace "" | dig "items" list }}
{{- $applies := and (ne .metadata.name (include "vigil.name" $)) (has "Ingress" .spec.policyTypes) }}
{{- range $key, $value := (.spec.podSelector).matchLabels }}
{{- $applies = and $applies (eq (get $labels $key) $value) }}
{{- end }}
{{- range (.spec.podSelector).matchExpressions }}
{{- $found := and (hasKey $labels .key) (or (not .values) (has (get $labels .key) .values)) }}
{{- $applies = and $applies (eq $found (has .operator (list "In" "Exists"))) }}
{{- end }}
{{- $isolated = or $isolated $applies }}
{{- end }}
{{- if $isolated }}true{{ end }}
{{- end }}
