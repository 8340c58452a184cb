# A running cluster keeps its pod range, and a new one takes kubeadm's.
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
                  - {name: IPALLOC_RANGE, value: auto}
