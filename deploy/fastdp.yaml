# fastdp on Kubernetes: kubectl apply -f deploy/fastdp.yaml
# Names and labels are those of Weave Net, so this replaces one in place, node by node. docs/installing.md says what to
# carry over first, and docs/kubernetes.md what can be set.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: weave-net
  namespace: kube-system
  labels:
    name: weave-net
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: weave-net
  labels:
    name: weave-net
rules:
  # Peers are found by the nodes' addresses; a node that was deleted gives back its part of the address range.
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get, list, watch]
  # The condition NetworkUnavailable.
  - apiGroups: [""]
    resources: [nodes/status]
    verbs: [patch, update]
  # Network policies, and what they select. Weave Net's policy controller reads the same, on nodes whose turn is yet to come.
  - apiGroups: [""]
    resources: [pods, namespaces]
    verbs: [get, list, watch]
  - apiGroups: [extensions, networking.k8s.io]
    resources: [networkpolicies]
    verbs: [get, list, watch]
  # Tells on a network policy what is wrong with it.
  - apiGroups: [""]
    resources: [events]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: weave-net
  labels:
    name: weave-net
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: weave-net
subjects:
  - kind: ServiceAccount
    name: weave-net
    namespace: kube-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: weave-net
  namespace: kube-system
  labels:
    name: weave-net
rules:
  # Who is a peer, and who takes over what a removed one had: annotations of one ConfigMap, which all nodes share.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [weave-net]
    verbs: [get, update]
  # Whether Weave Net comes after this pod: its controller then enforces network policies. Pods that lose this right, and no
  # other, take that for the same, since Weave Net's manifest does not have it.
  - apiGroups: [apps]
    resources: [daemonsets]
    resourceNames: [weave-net]
    verbs: [get]
  # Its podSubnet says which IPv6 addresses pods get.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [kubeadm-config]
    verbs: [get]
  # A name cannot be given for create.
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: weave-net
  namespace: kube-system
  labels:
    name: weave-net
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: weave-net
subjects:
  - kind: ServiceAccount
    name: weave-net
    namespace: kube-system
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: weave-net
  namespace: kube-system
  labels:
    name: weave-net
spec:
  minReadySeconds: 5
  # Cannot be changed once it is there, and is Weave Net's.
  selector:
    matchLabels:
      name: weave-net
  updateStrategy:
    type: RollingUpdate
  template:
    metadata:
      labels:
        name: weave-net
    spec:
      # Where agents run. Each agent counts the others by the same rule.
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
      # What must be there before an agent: kernel modules, settings, the CNI plugin on the host.
      initContainers:
        - name: weave-init
          image: localhost/fastdp:0.1.0-SNAPSHOT
          imagePullPolicy: IfNotPresent
          command: [/opt/fastdp/bin/fastdp, kube-init]
          env:
            # A new node gets pods when the agent can serve them, not before.
            - name: CNI_CONF
              value: agent
          securityContext:
            privileged: false
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
              # DAC_OVERRIDE: directories of plugins need not be root's.
              add: [DAC_OVERRIDE, NET_ADMIN, NET_RAW, SYS_MODULE]
            seLinuxOptions:
              type: spc_t
          volumeMounts:
            - name: cni-bin
              mountPath: /host/opt
            - name: cni-bin2
              mountPath: /host/home
            - name: cni-conf
              mountPath: /host/etc/cni
            - name: lib-modules
              mountPath: /lib/modules
              readOnly: true
            - name: xtables-lock
              mountPath: /run/xtables.lock
            - name: proc-sys-net
              mountPath: /host/proc/sys/net
      containers:
        - name: weave
          image: localhost/fastdp:0.1.0-SNAPSHOT
          imagePullPolicy: IfNotPresent
          command: [/opt/fastdp/bin/fastdp, kube-launch]
          env:
            - name: INIT_CONTAINER
              value: "true"
            - name: HOSTNAME
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
          ports:
            - name: metrics
              containerPort: 6782
          # On a busy node it takes minutes until the agent listens; the other probes begin then.
          startupProbe:
            httpGet:
              host: 127.0.0.1
              path: /live
              port: 6784
            periodSeconds: 2
            timeoutSeconds: 10
            failureThreshold: 300
          # Fails only if the agent hangs: a start helps neither against the network nor against other nodes.
          livenessProbe:
            httpGet:
              host: 127.0.0.1
              path: /live
              port: 6784
            periodSeconds: 30
            timeoutSeconds: 10
          readinessProbe:
            httpGet:
              host: 127.0.0.1
              path: /status
              port: 6784
          resources:
            requests:
              # What 20 Mbit/s by sleeve need beside a pod that takes a whole processor. Where no node needs sleeve, 50m do.
              cpu: 200m
              memory: 120Mi
          securityContext:
            privileged: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
              # SYS_ADMIN: to enter the network namespaces of pods. NET_RAW: frames of the fallback sleeve.
              add: [NET_ADMIN, NET_RAW, SYS_ADMIN]
            seLinuxOptions:
              type: spc_t
          volumeMounts:
            - name: weavedb
              mountPath: /weavedb
            - name: cni-machine-id
              mountPath: /host/etc/machine-id
              readOnly: true
            - name: dbus
              mountPath: /host/var/lib/dbus
              readOnly: true
            - name: xtables-lock
              mountPath: /run/xtables.lock
            # Where the agent puts the CNI configuration in force.
            - name: cni-conf
              mountPath: /host/etc/cni
            # Where the CNI plugin asks the agent.
            - name: run
              mountPath: /run/fastdp
            # Pods' network namespaces, also those that come later.
            - name: netns
              mountPath: /run/netns
              mountPropagation: HostToContainer
            # /proc/sys itself is read-only in a container.
            - name: proc-sys-net
              mountPath: /host/proc/sys/net
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      restartPolicy: Always
      priorityClassName: system-node-critical
      serviceAccountName: weave-net
      tolerations:
        - effect: NoSchedule
          operator: Exists
        - effect: NoExecute
          operator: Exists
      volumes:
        - name: weavedb
          hostPath:
            path: /var/lib/weave
            type: DirectoryOrCreate
        - name: cni-bin
          hostPath:
            path: /opt
        # Where /opt cannot be written.
        - name: cni-bin2
          hostPath:
            path: /home
        - name: cni-conf
          hostPath:
            path: /etc/cni
            type: DirectoryOrCreate
        - name: cni-machine-id
          hostPath:
            path: /etc/machine-id
            type: FileOrCreate
        - name: dbus
          hostPath:
            path: /var/lib/dbus
            type: DirectoryOrCreate
        - name: lib-modules
          hostPath:
            path: /lib/modules
        - name: xtables-lock
          hostPath:
            path: /run/xtables.lock
            type: FileOrCreate
        - name: run
          hostPath:
            path: /run/fastdp
            type: DirectoryOrCreate
        - name: netns
          hostPath:
            path: /run/netns
            type: DirectoryOrCreate
        - name: proc-sys-net
          hostPath:
            path: /proc/sys/net
            type: Directory
