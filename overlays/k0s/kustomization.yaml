# fastdp on k0s, with the pod range that its kube-proxy expects. See docs/install/distributions.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../../deploy]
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
                  - {name: NEW_CLUSTER_RANGE, value: 10.244.0.0/16}
