# fastdp on Talos, which withholds the capability SYS_MODULE, has no /home, and cannot create it on its read-only root.
# The pod range is the one that its kube-proxy expects. See docs/install/distributions.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../../deploy]
components: [../components/no-kernel-modules]
patches:
  - patch: |
      apiVersion: apps/v1
      kind: DaemonSet
      metadata: {name: weave-net, namespace: kube-system}
      spec:
        template:
          spec:
            initContainers:
              - name: weave-init
                volumeMounts:
                  - {mountPath: /host/opt, $patch: delete}
                  - {mountPath: /host/home, $patch: delete}
                  - {mountPath: /host/opt/cni/bin, name: cni-bin}
            containers:
              - name: weave
                env:
                  - {name: NEW_CLUSTER_RANGE, value: 10.244.0.0/16}
                  - {name: HOST_CNI_BIN_DIR, value: /opt/cni/bin}
            volumes:
              - {name: cni-bin2, $patch: delete}
              - name: cni-bin
                hostPath: {path: /opt/cni/bin, type: DirectoryOrCreate}
