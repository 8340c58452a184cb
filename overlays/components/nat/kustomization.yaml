# Also connects nodes behind NAT through WireGuard.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components: [../encrypted]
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
                  - {name: NAT_TRAVERSAL, value: "1"}
