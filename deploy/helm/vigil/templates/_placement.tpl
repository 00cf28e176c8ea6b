{{/*
"true" if antiAffinity=auto gives each data pod a machine of its own. That is where one machine could otherwise hold all
copies of a key although there are several machines: with two data nodes, and in a cluster, whose shards the scheduler cannot
tell apart.
*/}}
{{- define "vigil.apart" -}}
{{- if eq .Values.antiAffinity "auto" }}
{{- $set := (include "vigil.components" . | fromYaml).server }}
{{- $count := int $set.count }}
{{- $apart := ternary (gt (int .Values.cluster.replicasPerShard) 0) (eq $count 2) (eq (include "vigil.mode" .) "cluster") }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $set.name }}
{{- $was := dig "affinity" "podAntiAffinity" "requiredDuringSchedulingIgnoredDuringExecution" list .spec.template.spec | empty | not }}
{{- if and $apart (not $was) }}{{ include "vigil.apart.check" (list $ $set) }}{{ end }}
{{- /* A change of the count must restart no pod, so the rule changes in the next upgrade. */}}
{{- if ne (int .spec.replicas) $count }}{{ $apart = $was }}{{ end }}
{{- end }}
{{- if $apart }}true{{ end }}
{{- end }}
{{- end }}

{{/* Running pods that share a machine may have no other, so an update could stop one that never starts again. */}}
{{- define "vigil.apart.check" -}}
{{- $root := first . }}{{ $set := last . }}
{{- $tenants := dict }}
{{- range until (int $set.count) }}
{{- $pod := printf "%s-%d" $set.name . }}
{{- with lookup "v1" "Pod" $root.Release.Namespace $pod | dig "spec" "nodeName" "" }}
{{- if hasKey $tenants . }}
{{- fail (printf "%s and %s share the machine %s, whose loss could take every copy of a key. With %d machines for these pods, set antiAffinity=hard in an upgrade that changes no count. To accept the risk, set antiAffinity=soft." (get $tenants .) $pod . (int $set.count)) }}
{{- end }}
{{- $_ := set $tenants . $pod }}
{{- end }}
{{- end }}
{{- end }}
