# fastdp on MicroK8s, with its CNI directories and the pod range that its kube-proxy expects. See docs/install/distributions.md.
# For any other CNI directories, copy this overlay and change the paths in `env` and `volumes`.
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
            initContainers:
              - name: weave-init
                volumeMounts:
                  - {mountPath: /host/opt, $patch: delete}
                  - {mountPath: /host/home, $patch: delete}
                  - {mountPath: /host/opt/cni/bin, name: cni-bin}
                  - {mountPath: /host/etc/cni, $patch: delete}
                  - {mountPath: /host/etc/cni/net.d, name: cni-conf}
            containers:
              - name: weave
                env:
                  - {name: NEW_CLUSTER_RANGE, value: 10.1.0.0/16}
                  - {name: HOST_CNI_BIN_DIR, value: /var/snap/microk8s/current/opt/cni/bin}
                  - {name: HOST_CNI_CONF_DIR, value: /var/snap/microk8s/current/args/cni-network}
                volumeMounts:
                  - {mountPath: /host/etc/cni, $patch: delete}
                  - {mountPath: /host/etc/cni/net.d, name: cni-conf}
            volumes:
              - {name: cni-bin2, $patch: delete}
              - name: cni-bin
                hostPath: {path: /var/snap/microk8s/current/opt/cni/bin, type: DirectoryOrCreate}
              - name: cni-conf
                hostPath: {path: /var/snap/microk8s/current/args/cni-network, type: DirectoryOrCreate}
