{{- if include "vigil.guarded" . }}
{{- $name := printf "%s.%s.vigil-anchor" (include "vigil.name" .) .Release.Namespace }}
{{- $anchors := list }}
{{- range (lookup "admissionregistration.k8s.io/v1" "ValidatingAdmissionPolicyBinding" "" "").items }}
{{- if hasSuffix ".vigil-anchor" .metadata.name }}{{ $anchors = append $anchors .metadata.name }}{{ end }}
{{- end }}
{{- if or (not $anchors) (has $name $anchors) }}
# Checks nothing. It outlasts the release, so that the API server keeps watching StatefulSets for the guards of later ones.
# Without it, Kubernetes bug 130887 makes those ignore minReadySeconds until the API server restarts. A cluster needs only one.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  failurePolicy: Ignore
  paramKind: {apiVersion: apps/v1, kind: StatefulSet}
  matchConstraints:
    resourceRules:
      - {apiGroups: [vigil.io], apiVersions: [v1], resources: [none], operations: [DELETE]}
  validations:
    - expression: "true"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  policyName: {{ $name }}
  validationActions: [Audit]
  paramRef: {name: none, parameterNotFoundAction: Allow}
{{- end }}
{{- end }}
