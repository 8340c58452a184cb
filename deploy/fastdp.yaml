# fastdp on Kubernetes: kubectl apply -f deploy/fastdp.yaml
# Names and labels are those of Weave Net, so this replaces it in place, node by node. docs/install/migrating.md says what to
# carry over first. docs/install/kubernetes.md explains how to set a password, and docs/reference/kubernetes.md lists the variables.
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
  # To discover peers by their node addresses, and to reclaim the address ranges of deleted nodes.
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get, list, watch]
  # To set the node condition NetworkUnavailable.
  - apiGroups: [""]
    resources: [nodes/status]
    verbs: [patch]
  # Network policies and the objects that they select. weave-npc needs the same on nodes that are not migrated yet.
  - apiGroups: [""]
    resources: [pods, namespaces]
    verbs: [get, list, watch]
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [get, list, watch]
  - apiGroups: [policy.networking.k8s.io]
    resources: [clusternetworkpolicies]
    verbs: [list, watch]
  # To keep pods out of the Service ranges.
  - apiGroups: [networking.k8s.io]
    resources: [servicecidrs]
    verbs: [list, watch]
  # To report errors in policies and annotations as events, and for `fastdp doctor` to read why a pod has no network.
  - apiGroups: [""]
    resources: [events]
    verbs: [create, list]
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
  # The peer list and the locks for reclaiming a removed peer's addresses are annotations of one shared ConfigMap.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [weave-net]
    verbs: [get, update]
  # With FIXED_RANGE, this ConfigMap records which pod has each fixed address.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [fastdp-fixed-addresses]
    verbs: [get, patch]
  # To detect a rollback to Weave Net, whose weave-npc then enforces network policies. Weave Net's manifest lacks this
  # permission, so an agent that loses only this one also assumes a rollback.
  - apiGroups: [apps]
    resources: [daemonsets]
    resourceNames: [weave-net]
    verbs: [get]
  # Its podSubnet provides the pods' IPv6 prefix.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [kubeadm-config]
    verbs: [get]
  # To find the cluster's DNS Service, from whose answers cluster policies learn the addresses of domain names.
  - apiGroups: [""]
    resources: [services]
    verbs: [list, watch]
  # RBAC cannot restrict create to a resource name, but admission.yaml does.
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
  # The selector is immutable, so it must equal Weave Net's.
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
      # The nodes that run an agent. Each agent applies the same rule to count its peers.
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
      # Prepares the host: loads kernel modules, sets sysctls and installs the CNI plugin.
      initContainers:
        - name: weave-init
          image: localhost/fastdp:0.7.0
          imagePullPolicy: IfNotPresent
          command: [/opt/fastdp/bin/fastdp, kube-init]
          env:
            # Delays the CNI configuration, so that a new node gets no pods before its agent is ready.
            - name: CNI_CONF
              value: agent
          securityContext:
            privileged: false
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
              # DAC_OVERRIDE: the plugin directories may not be owned by root.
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
          image: localhost/fastdp:0.7.0
          imagePullPolicy: IfNotPresent
          command: [/opt/fastdp/bin/fastdp, kube-launch]
          # Nodes behind NAT need WEAVE_PASSWORD and NAT_TRAVERSAL=1, and UDP port 6785 on the nodes that they dial.
          env:
            - name: INIT_CONTAINER
              value: "true"
            # A running cluster keeps its pod range, and a new one takes kubeadm's.
            - name: IPALLOC_RANGE
              value: auto
            - name: HOSTNAME
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
          ports:
            - name: metrics
              containerPort: 6782
          # On a busy node the agent may take minutes to listen. The other probes start after this one succeeds.
          startupProbe:
            httpGet:
              host: 127.0.0.1
              path: /live
              port: 6784
            periodSeconds: 2
            timeoutSeconds: 10
            failureThreshold: 300
          # Fails only if the agent hangs: a restart does not fix the network or other nodes.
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
              # Enough for 20 Mbit/s over sleeve next to a pod that uses a whole CPU. Without sleeve, 50m is enough.
              cpu: 200m
              memory: 180Mi
          securityContext:
            privileged: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
              # SYS_ADMIN: to enter the network namespaces of pods. NET_RAW: to capture and inject frames for sleeve.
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
            # The agent activates the CNI configuration here.
            - name: cni-conf
              mountPath: /host/etc/cni
            # The socket through which the CNI plugin calls the agent.
            - name: run
              mountPath: /run/fastdp
            # The pods' network namespaces, including those created later.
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
        # For hosts whose /opt is read-only.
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
