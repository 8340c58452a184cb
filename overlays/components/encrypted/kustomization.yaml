# Encrypts with the password in the Secret fastdp-password.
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
                  - {name: ESP_OFFLOAD, value: "1"}
                  - {name: WEAVE_PASSWORD_FILE, value: /etc/fastdp/password}
                volumeMounts: [{name: password, mountPath: /etc/fastdp}]
            volumes: [{name: password, secret: {secretName: fastdp-password, defaultMode: 256}}]
