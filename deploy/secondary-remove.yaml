# Removes the devices, rules and files of a secondary network from all nodes, after 'kubectl delete -f deploy/secondary.yaml'.
# The primary network stays as it is. See docs/guides/secondary-network.md.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: fastdp-secondary-remove
  namespace: kube-system
spec:
  selector:
    matchLabels:
      name: fastdp-secondary-remove
  updateStrategy:
    type: RollingUpdate
  template:
    metadata:
      labels:
        name: fastdp-secondary-remove
    spec:
      # The nodes that ran an agent.
      nodeSelector:
        kubernetes.io/os: linux
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
              - matchExpressions:
                  - key: type
                    operator: NotIn
                    values: [virtual-kubelet]
      # Each pod becomes ready once its node is clean.
      initContainers:
        - name: remove
          image: localhost/fastdp:0.7.0
          imagePullPolicy: IfNotPresent
          command: [/opt/fastdp/bin/fastdp, kube-remove]
          env:
            - name: SECONDARY_NETWORK
              value: "1"
          securityContext:
            privileged: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
              # DAC_OVERRIDE: the plugin directory may not be owned by root.
              add: [DAC_OVERRIDE, NET_ADMIN, NET_RAW]
            seLinuxOptions:
              type: spc_t
          volumeMounts:
            - name: cni-bin
              mountPath: /host/opt/cni/bin
            - name: cni-conf
              mountPath: /host/etc/cni
              readOnly: true
            - name: weavedb
              mountPath: /weavedb
            - name: run
              mountPath: /run/fastdp
            - name: xtables-lock
              mountPath: /run/xtables.lock
      containers:
        - name: done
          image: localhost/fastdp:0.7.0
          imagePullPolicy: IfNotPresent
          command: [/opt/fastdp/bin/fastdp, kube-remove, --stay]
          securityContext:
            privileged: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
      hostNetwork: true
      terminationGracePeriodSeconds: 0
      priorityClassName: system-node-critical
      tolerations:
        - effect: NoSchedule
          operator: Exists
        - effect: NoExecute
          operator: Exists
      volumes:
        - name: cni-bin
          hostPath:
            path: /opt/cni/bin
            type: DirectoryOrCreate
        - name: cni-conf
          hostPath:
            path: /etc/cni
            type: DirectoryOrCreate
        - name: weavedb
          hostPath:
            path: /var/lib/fastdp-secondary
            type: DirectoryOrCreate
        - name: run
          hostPath:
            path: /run/fastdp
            type: DirectoryOrCreate
        - name: xtables-lock
          hostPath:
            path: /run/xtables.lock
            type: FileOrCreate
