# Removes fastdp from MicroK8s nodes. See docs/install/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../default]
patches:
  - patch: |
      apiVersion: apps/v1
      kind: DaemonSet
      metadata: {name: fastdp-remove, namespace: kube-system}
      spec:
        template:
          spec:
            initContainers:
              - name: remove
                volumeMounts:
                  - {mountPath: /host/opt, $patch: delete}
                  - {mountPath: /host/home, $patch: delete}
                  - {mountPath: /host/opt/cni/bin, name: cni-bin}
                  - {mountPath: /host/etc/cni, $patch: delete}
                  - {mountPath: /host/etc/cni/net.d, name: cni-conf}
            volumes:
              - {name: cni-bin2, $patch: delete}
              - name: cni-bin
                hostPath: {path: /var/snap/microk8s/current/opt/cni/bin, type: DirectoryOrCreate}
              - name: cni-conf
                hostPath: {path: /var/snap/microk8s/current/args/cni-network, type: DirectoryOrCreate}
