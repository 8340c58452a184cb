# fastdp as a secondary network, beside any other pod network: kubectl apply -f deploy/secondary.yaml
# Install Multus and store a password first. docs/guides/secondary-network.md explains that, and how to attach a pod.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: fastdp-secondary
  namespace: kube-system
  labels:
    name: fastdp-secondary
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: fastdp-secondary
  labels:
    name: fastdp-secondary
rules:
  # To discover peers by their node addresses, and to reclaim the address ranges of deleted nodes.
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get, list, watch]
  # To refuse an address range that overlaps a Service range.
  - apiGroups: [networking.k8s.io]
    resources: [servicecidrs]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: fastdp-secondary
  labels:
    name: fastdp-secondary
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: fastdp-secondary
subjects:
  - kind: ServiceAccount
    name: fastdp-secondary
    namespace: kube-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: fastdp-secondary
  namespace: kube-system
  labels:
    name: fastdp-secondary
rules:
  # The peer list and the locks for reclaiming a removed peer's addresses are annotations of one shared ConfigMap.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [fastdp-secondary]
    verbs: [get, update]
  # To refuse an address range that overlaps its podSubnet or serviceSubnet.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [kubeadm-config]
    verbs: [get]
  # To refuse to start if the cluster's primary network is fastdp or Weave Net.
  - apiGroups: [apps]
    resources: [daemonsets]
    resourceNames: [weave-net]
    verbs: [get]
  # RBAC cannot restrict create to a resource name.
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: fastdp-secondary
  namespace: kube-system
  labels:
    name: fastdp-secondary
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: fastdp-secondary
subjects:
  - kind: ServiceAccount
    name: fastdp-secondary
    namespace: kube-system
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: fastdp-secondary
  namespace: kube-system
  labels:
    name: fastdp-secondary
spec:
  minReadySeconds: 5
  selector:
    matchLabels:
      name: fastdp-secondary
  updateStrategy:
    type: RollingUpdate
  template:
    metadata:
      labels:
        name: fastdp-secondary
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
      # Prepares the host: loads kernel modules and installs the CNI plugin, but no CNI configuration.
      initContainers:
        - name: weave-init
          image: localhost/fastdp:0.7.0
          imagePullPolicy: IfNotPresent
          command: [/opt/fastdp/bin/fastdp, kube-init]
          env:
            - name: SECONDARY_NETWORK
              value: "1"
          securityContext:
            privileged: false
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
              # DAC_OVERRIDE: the plugin directory may not be owned by root.
              # NET_ADMIN: to read from the nftables tables which network the node belongs to.
              add: [DAC_OVERRIDE, NET_ADMIN, SYS_MODULE]
            seLinuxOptions:
              type: spc_t
          volumeMounts:
            - name: cni-bin
              mountPath: /host/opt/cni/bin
            - name: cni-conf
              mountPath: /host/etc/cni
              readOnly: true
            - name: lib-modules
              mountPath: /lib/modules
              readOnly: true
      containers:
        - name: weave
          image: localhost/fastdp:0.7.0
          imagePullPolicy: IfNotPresent
          command: [/opt/fastdp/bin/fastdp, kube-launch]
          env:
            - name: SECONDARY_NETWORK
              value: "1"
            # Encrypts the traffic between nodes. The agent does not start without this Secret.
            - name: WEAVE_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: fastdp-secondary
                  key: password
            # MULTICAST_SNOOPING=1 sends each multicast group only to the nodes that have subscribers. See docs/guides/multicast.md.
            - name: INIT_CONTAINER
              value: "true"
            - name: HOSTNAME
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
          # The metrics port 6782 is not declared. The scheduler would reserve it, and if this manifest were applied
          # beside a primary fastdp by mistake, that network's pod could not be replaced.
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
            # To refuse to start if the primary network is fastdp or Weave Net.
            - name: cni-conf
              mountPath: /host/etc/cni
              readOnly: true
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
      serviceAccountName: fastdp-secondary
      tolerations:
        - effect: NoSchedule
          operator: Exists
        - effect: NoExecute
          operator: Exists
      volumes:
        - name: weavedb
          hostPath:
            path: /var/lib/fastdp-secondary
            type: DirectoryOrCreate
        - name: cni-bin
          hostPath:
            path: /opt/cni/bin
            type: DirectoryOrCreate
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
---
apiVersion: k8s.cni.cncf.io/v1
kind: NetworkAttachmentDefinition
metadata:
  name: fastdp
  # Pods of all namespaces may use the definitions in this namespace, even with Multus's namespace isolation.
  namespace: default
  labels:
    name: fastdp-secondary
spec:
  # The capabilities let a pod request its IP and MAC addresses. Hairpin mode is needed only for Services.
  config: |
    {
      "cniVersion": "0.4.0",
      "name": "fastdp",
      "type": "weave-net",
      "hairpinMode": false,
      "capabilities": {"ips": true, "mac": true}
    }
