# Makes a preset's range that of a new cluster. It must precede auto-range, which replaces IPALLOC_RANGE.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - patch: |
      apiVersion: apps/v1
      kind: DaemonSet
      metadata: {name: weave-net, namespace: kube-system}
      spec:
        template:
          spec:
            containers:
              - name: weave
                env:
                  - {name: NEW_CLUSTER_RANGE, value: placeholder}
replacements:
  - source:
      kind: DaemonSet
      name: weave-net
      fieldPath: spec.template.spec.containers.[name=weave].env.[name=IPALLOC_RANGE].value
    targets:
      - select: {kind: DaemonSet, name: weave-net}
        fieldPaths:
          - spec.template.spec.containers.[name=weave].env.[name=NEW_CLUSTER_RANGE].value
