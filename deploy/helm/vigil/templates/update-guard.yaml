{{- if include "vigil.guarded" . }}
{{- /*
With podManagementPolicy Parallel, the controller stops the next pod of an update without looking at lower ordinals.
OrderedReady is no remedy: it recreates no pod while a lower one is down, and pods need each other to become ready.
*/}}
{{- range $component, $set := include "vigil.components" . | fromYaml }}
{{- $name := printf "%s.%s" $set.name $.Release.Namespace }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}
  labels: {{- include "vigil.labels" $ | nindent 4 }}
spec:
  # A fault in this policy must not make pods undeletable.
  failurePolicy: Ignore
  paramKind: {apiVersion: apps/v1, kind: StatefulSet}
  matchConstraints:
    namespaceSelector:
      matchLabels: {kubernetes.io/metadata.name: {{ quote $.Release.Namespace }}}
    objectSelector:
      matchLabels: {{- toYaml $set.selector | nindent 8 }}
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [DELETE]}
  matchConditions:
    # The controller's user name varies. Unlike kubectl and the garbage collector, it names no propagation policy.
    - name: by-the-controller
      expression: "!has(request.options.propagationPolicy)"
    - name: serving
      expression: >-
        !has(oldObject.metadata.deletionTimestamp) && has(oldObject.status.conditions) &&
        oldObject.status.conditions.exists(each, each.type == 'Ready' && each.status == 'True')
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
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}
  labels: {{- include "vigil.labels" $ | nindent 4 }}
spec:
  policyName: {{ $name }}
  validationActions: [Deny]
  paramRef: {name: {{ $set.name }}, namespace: {{ quote $.Release.Namespace }}, parameterNotFoundAction: Allow}
{{- end }}
{{- end }}
