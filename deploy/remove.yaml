# Removes fastdp's devices, rules and files from all nodes, after 'kubectl delete -f deploy/fastdp.yaml'. See docs/install/kubernetes.md.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: fastdp-remove
  namespace: kube-system
spec:
  selector:
    matchLabels:
      name: fastdp-remove
  updateStrategy:
    type: RollingUpdate
  template:
    metadata:
      labels:
        name: fastdp-remove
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
          securityContext:
            privileged: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
              # DAC_OVERRIDE: the plugin directories may not be owned by root. SYS_ADMIN: to detach eBPF programs.
              add: [DAC_OVERRIDE, NET_ADMIN, NET_RAW, SYS_ADMIN]
            seLinuxOptions:
              type: spc_t
          volumeMounts:
            - name: cni-bin
              mountPath: /host/opt
            - name: cni-bin2
              mountPath: /host/home
            - name: cni-conf
              mountPath: /host/etc/cni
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
            path: /opt
        - name: cni-bin2
          hostPath:
            path: /home
        - name: cni-conf
          hostPath:
            path: /etc/cni
            type: DirectoryOrCreate
        - name: weavedb
          hostPath:
            path: /var/lib/weave
            type: DirectoryOrCreate
        - name: run
          hostPath:
            path: /run/fastdp
            type: DirectoryOrCreate
        - name: xtables-lock
          hostPath:
            path: /run/xtables.lock
            type: FileOrCreate
