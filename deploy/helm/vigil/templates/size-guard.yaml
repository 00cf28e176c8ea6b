{{- /*
Refuses an upgrade, rollback or sync that would remove pods without having run the drain hook, as with --no-hooks.
Helm deletes nothing once an update has failed. It also refuses another mode, which
`helm template` renders for a group whose values name none.

The last hook leaves a receipt with the size that was drained to. It is a Secret because the API server always watches those.
*/}}
{{- if include "vigil.guarded" . }}
{{- $receipt := print (include "vigil.name" .) "-drained" }}
{{- $name := print $receipt "." .Release.Namespace }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $receipt }}
  labels: {{- include "vigil.labels" . | nindent 4 }}
  annotations: {{- include "vigil.size" . | nindent 4 }}
    helm.sh/hook: pre-install,pre-upgrade,pre-rollback
    helm.sh/hook-weight: "2"
    helm.sh/hook-delete-policy: before-hook-creation
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}
  labels: {{- include "vigil.labels" . | nindent 4 }}
spec:
  failurePolicy: Ignore
  paramKind: {apiVersion: v1, kind: Secret}
  matchConstraints:
    namespaceSelector:
      matchLabels: {kubernetes.io/metadata.name: {{ quote .Release.Namespace }}}
    objectSelector:
      matchLabels: {{- include "vigil.selector" . | nindent 8 }}
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], resources: [configmaps], operations: [UPDATE]}
      - {apiGroups: [apps], apiVersions: [v1], resources: [statefulsets], operations: [UPDATE]}
  matchConditions:
    - name: sized
      expression: "has(oldObject.metadata.annotations) && 'vigil.io/pods' in oldObject.metadata.annotations"
  variables:
    - {name: old, expression: oldObject.metadata.annotations}
    - {name: set, expression: "request.kind.kind == 'StatefulSet'"}
    - name: pods
      expression: "variables.set ? int(object.spec.replicas) : int(object.metadata.annotations['vigil.io/pods'])"
    - name: shards
      expression: "int(object.metadata.annotations['vigil.io/shards'])"
  validations:
    - expression: >-
        !('vigil.io/mode' in variables.old) || !has(object.metadata.annotations) ||
        !('vigil.io/mode' in object.metadata.annotations) || object.metadata.annotations['vigil.io/mode'] == variables.old['vigil.io/mode']
      message: the mode cannot change. Set mode={{ include "vigil.mode" . }}
    - expression: >-
        variables.pods >= (variables.set ? int(oldObject.spec.replicas) : int(variables.old['vigil.io/pods'])) &&
        variables.shards >= int(variables.old['vigil.io/shards']) ||
        params.metadata.uid != variables.old['vigil.io/spent-receipt'] &&
        variables.pods >= int(params.metadata.annotations['vigil.io/pods']) &&
        variables.shards >= int(params.metadata.annotations['vigil.io/shards'])
      message: >-
        this removes pods that no hook has drained. Lower the count in an upgrade with hooks, or drain them yourself and run
        `kubectl -n {{ .Release.Namespace }} delete secret {{ $receipt }}`
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}
  labels: {{- include "vigil.labels" . | nindent 4 }}
spec:
  policyName: {{ $name }}
  validationActions: [Deny]
  paramRef: {name: {{ $receipt }}, namespace: {{ quote .Release.Namespace }}, parameterNotFoundAction: Allow}
{{- end }}
