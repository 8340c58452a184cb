# Needs the password to join, but routes in cleartext within the subnets of the ConfigMap fastdp-trusted.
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
                args: [--trusted-subnets=$(TRUSTED_SUBNETS)]
                env:
                  - {name: DIRECT_ROUTING, value: "1"}
                  - {name: EBPF, value: "1"}
                  - {name: TRUSTED_SUBNETS, valueFrom: {configMapKeyRef: {name: fastdp-trusted, key: subnets}}}
