{{- if include "vigil.guarded" . }}
{{- /*
With podManagementPolicy Parallel, the controller stops the next pod of an update without looking at lower ordinals.
OrderedReady is no remedy: it recreates no pod while a lower one is down, and pods need each other to become ready.

Each StatefulSet gets two policies. Only its own status shows whether minReadySeconds have passed, but an API server stops
watching StatefulSets for good once no binding refers to them (kubernetes/kubernetes#130887). It always watches pods, so the
policy that reads the other pods holds even then.

No controller stops a witness. Its policies hold the data nodes' update while it is down.
*/}}
{{- $components := include "vigil.components" . | fromYaml }}
{{- range $set := $components }}
{{- $isWitness := eq $set.kind "witness" }}
{{- range $kind := list "StatefulSet" "Pod" }}
{{- $name := printf "%s.%s%s" $set.name $.Release.Namespace (ternary ".pods" "" (eq $kind "Pod")) }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}
  labels: {{- include "vigil.labels" $ | nindent 4 }}
spec:
  # A fault in this policy must not make pods undeletable.
  failurePolicy: Ignore
  paramKind: {apiVersion: {{ ternary "v1" "apps/v1" (eq $kind "Pod") }}, kind: {{ $kind }}}
  matchConstraints:
    namespaceSelector:
      matchLabels: {kubernetes.io/metadata.name: {{ quote $.Release.Namespace }}}
    objectSelector:
      matchLabels: {{- toYaml (ternary $components.server $set $isWitness).selector | nindent 8 }}
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [DELETE]}
  matchConditions:
    # The controller's user name varies. Unlike kubectl and the garbage collector, it names no propagation policy.
    - name: by-the-controller
      expression: >-
        !has(request.options.propagationPolicy) && (!request.userInfo.username.startsWith('system:serviceaccount:') ||
        request.userInfo.username.startsWith('system:serviceaccount:kube-system:'))
    # Preemption and taints mark a pod before they delete it.
    - name: serving
      expression: >-
        !has(oldObject.metadata.deletionTimestamp) && has(oldObject.status.conditions) &&
        oldObject.status.conditions.exists(each, each.type == 'Ready' && each.status == 'True') &&
        !oldObject.status.conditions.exists(each, each.type == 'DisruptionTarget' && each.status == 'True')
  {{- if eq $kind "Pod" }}
  variables:
    # The others are being scaled down.
    - name: members
      expression: "[{{ range $i := until (int $set.count) }}{{ if $i }}, {{ end }}'{{ $set.name }}-{{ $i }}'{{ end }}]"
    - name: up
      expression: >-
        !has(params.metadata.deletionTimestamp) && has(params.status.conditions) &&
        params.status.conditions.exists(each, each.type == 'Ready' && each.status == 'True')
  validations:
    - expression: "!({{ if not $isWitness }}oldObject.metadata.name in variables.members && {{ end }}params.metadata.name in variables.members) || variables.up"
      messageExpression: "'the update waits until ' + params.metadata.name + ' is ready'"
  {{- else if $isWitness }}
  validations:
    - expression: "params.status.?availableReplicas.orValue(0) >= params.spec.replicas"
      message: the update waits until the witness has been ready for minReadySeconds
  {{- else }}
  variables:
    # The controller records a new revision only after its first attempt to delete.
    - name: updating
      expression: >-
        oldObject.metadata.ownerReferences.exists(owner, owner.uid == params.metadata.uid) &&
        (params.metadata.generation != params.status.observedGeneration ||
        oldObject.metadata.labels['controller-revision-hash'] != params.status.updateRevision)
  validations:
    - expression: "!variables.updating || params.status.?availableReplicas.orValue(0) >= params.spec.replicas"
      message: the update waits until every pod of {{ $set.name }} has been ready for minReadySeconds
  {{- end }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}
  labels: {{- include "vigil.labels" $ | nindent 4 }}
spec:
  policyName: {{ $name }}
  validationActions: [Deny]
  paramRef:
    namespace: {{ quote $.Release.Namespace }}
    parameterNotFoundAction: Allow
    {{- if eq $kind "Pod" }}
    selector:
      matchLabels: {{- toYaml $set.selector | nindent 8 }}
    {{- else }}
    name: {{ $set.name }}
    {{- end }}
{{- end }}
{{- end }}
{{- end }}
