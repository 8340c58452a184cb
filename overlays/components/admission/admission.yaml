# Limits what an agent's token can write, beyond what RBAC can express: kubectl apply -f deploy/admission.yaml
# It needs Kubernetes 1.30, whose tokens name a pod's node. It covers both fastdp.yaml and secondary.yaml, and fits Weave Net too.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: fastdp
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [nodes/status]
        operations: [UPDATE]
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [configmaps, events]
        operations: [CREATE]
  matchConditions:
    - name: is-an-agent
      expression: >-
        request.userInfo.username in
        ['system:serviceaccount:kube-system:weave-net', 'system:serviceaccount:kube-system:fastdp-secondary']
  variables:
    - name: resource
      expression: request.resource.resource
    - name: before
      expression: dyn(oldObject)
    - name: after
      expression: dyn(object)
  validations:
    - message: an agent may change only the node on which its pod runs
      reason: Forbidden
      expression: >-
        variables.resource != 'nodes' ||
        request.userInfo.?extra[?'authentication.kubernetes.io/node-name'].orValue([]) == [request.name]
    - message: an agent may change only the condition NetworkUnavailable of its node
      reason: Forbidden
      expression: >-
        variables.resource != 'nodes' ||
        [variables.before, variables.after].all(node, ['metadata', 'status'].all(part, node[part].all(field,
        field in ['managedFields', 'conditions'] || variables.before[part][?field] == variables.after[part][?field]))) &&
        variables.before.status.?conditions.orValue([]).filter(each, each.type != 'NetworkUnavailable') ==
        variables.after.status.?conditions.orValue([]).filter(each, each.type != 'NetworkUnavailable')
    - message: an agent may create only the ConfigMaps of its own network
      reason: Forbidden
      expression: >-
        variables.resource != 'configmaps' || variables.after.metadata.name in
        (request.userInfo.username.endsWith(':weave-net') ? ['weave-net', 'fastdp-fixed-addresses'] : ['fastdp-secondary'])
    - message: an agent may report events only about pods and network policies
      reason: Forbidden
      expression: variables.resource != 'events' || variables.after.involvedObject.kind in ['Pod', 'NetworkPolicy', 'ClusterNetworkPolicy']
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: fastdp
spec:
  policyName: fastdp
  validationActions: [Deny]
