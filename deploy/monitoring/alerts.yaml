# Alert rules for Prometheus. List this file in 'rule_files', or install the chart with --set monitoring=true for the operator.
# Each description repeats the advice of 'fastdp doctor'. Run that command on the node for details.
groups:
  - name: fastdp
    rules:
      - alert: FastdpAgentAway
        # Fires for up to a day. A removed node has no "up" series; where "up" is not collected, it also counts as down.
        expr: |
          max by (instance) (last_over_time(fastdp_threads[1d:10m])) and on (instance) up == 0
          or
          max by (instance) (last_over_time(fastdp_threads[1d:10m])) unless on (instance) fastdp_threads
            unless on () (up and on (instance) fastdp_threads)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The agent at {{ $labels.instance }} is down; existing containers still communicate over VXLAN, but new containers cannot start"
          description: "start the agent the way it was launched: with 'fastdp launch', or as a pod"

      - alert: FastdpAgentRestarts
        expr: changes(process_start_time_seconds[30m]) > 2 and fastdp_threads
        labels:
          severity: warning
        annotations:
          summary: "The agent at {{ $labels.instance }} restarted {{ $value }} times in 30 minutes"
          description: "fix the error that the agent logs; see 'journalctl -u fastdp'"

      # The TCP control connection is up, but UDP is blocked.
      - alert: FastdpPathBlocked
        expr: sum without (state, type, encryption) (weave_connections{state="pending"}) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "UDP is blocked between {{ $labels.instance }} and {{ $value }} other nodes; no pod traffic passes directly"
          description: "allow both UDP ports in both directions in the firewalls between the nodes"

      - alert: FastdpNoConnection
        expr: fastdp_failed_connections > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot connect to some nodes"
          description: "check that the host is up, then allow its TCP port in the firewalls between the nodes"

      - alert: FastdpSlowPath
        expr: sum without (reason) (fastdp_sleeve_connections{reason=~"not_received|silence"}) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "VXLAN is blocked between {{ $labels.instance }} and {{ $value }} other nodes; traffic falls back to sleeve, which is slower"
          description: "allow it in the firewalls between the nodes, or find the hop that drops full-size packets"

      # A path with little traffic sends few heartbeats, so its loss does not show at every moment.
      - alert: FastdpPacketLoss
        expr: avg_over_time((fastdp_lossy_paths > bool 0)[15m:1m]) > 0.5
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Paths from {{ $labels.instance }} to other nodes keep losing packets"
          description: "measure the loss with 'fastdp verify'; look for a bad cable or an overloaded link, for example with 'ethtool -S'"

      - alert: FastdpNoDatapath
        expr: sum without (reason) (fastdp_sleeve_connections{reason="no_datapath"}) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has neither openvswitch nor VXLAN devices; all its traffic goes over sleeve, which is slower"
          description: "run 'modprobe openvswitch'; if the module is not found, install the package with this kernel's modules; if /etc/modprobe.d blocks it, remove that line"

      # Only agents with --direct-routing have this metric.
      - alert: FastdpDirectRoutingBlocked
        expr: sum without (state) (fastdp_direct_paths{state="probes_lost"}) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "IPv{{ $labels.ip_version }} probes of direct routing are lost between {{ $labels.instance }} and {{ $value }} other nodes; traffic falls back to the tunnel, which is slower"
          description: "let the network carry container addresses: turn off the cloud's source/destination check or port security, or the switch's IP source guard, and allow the containers' range in security groups; or remove --direct-routing"

      - alert: FastdpOverloaded
        expr: |
          rate(fastdp_upcalls_lost_total[5m])
            + sum without (reason) (rate(fastdp_sleeve_drops_total{reason=~"queue_full|frame_overrun"}[5m])) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The agent at {{ $labels.instance }} is overloaded and is dropping frames"
          description: "find the source of the traffic with 'fastdp datapath monitor datapath' or 'tcpdump -ni weave'"

      - alert: FastdpForeignFlows
        expr: rate(fastdp_foreign_flows_total[5m]) + rate(fastdp_drift_repaired_total[5m]) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Another program is changing the flows on {{ $labels.instance }}"
          description: "find and stop that program, such as ovs-vswitchd or a second agent; the agent's log lists the flows"

      - alert: FastdpAddressesOutOfReach
        expr: weave_ipam_unreachable_count > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} nodes that own address ranges are unreachable from {{ $labels.instance }}"
          description: "it may still be running: start its agent if that is stopped, or run 'fastdp connect HOST' and then 'fastdp doctor'"

      - alert: FastdpPodsWaitForAddresses
        expr: weave_ipam_pending_allocates > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "Pods on {{ $labels.instance }} cannot start: {{ $value }} address allocations are pending"
          description: "run 'fastdp status ipam' to see which nodes they are waiting for"

      - alert: FastdpPodsRefused
        expr: fastdp_pods_refused > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The agent on {{ $labels.instance }} refuses {{ $value }} pods again and again"
          description: "such a pod cannot start; 'kubectl describe pod' shows the reason in its events"

      - alert: FastdpPoliciesNotInForce
        expr: fastdp_policies_in_force == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "Network policies are not enforced on {{ $labels.instance }}"
          description: "see the agent's log: 'journalctl -u fastdp', or 'kubectl logs' on Kubernetes"

      - alert: FastdpEbpfCacheOff
        expr: fastdp_ebpf_active == 0 unless fastdp_ebpf_supported == 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The eBPF cache does not work on {{ $labels.instance }}; 'fastdp status' names the cause"
          description: "remove that cause, or the flag --ebpf"

      - alert: FastdpNatTraversalOff
        expr: fastdp_nat_traversal_active == 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "NAT traversal does not work on {{ $labels.instance }}; 'fastdp status' names the cause"
          description: "remove that cause, or the flag --nat-traversal"

      - alert: FastdpAddressClaimRefused
        expr: sum without (claim) (rate(fastdp_source_guard_refused_total[5m])) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "A container on {{ $labels.instance }} claims an address that it does not own"
          description: "the source guard refuses the claim; correct or remove that container, or see docs/operate/security.md#the-source-guard"

      - alert: FastdpFixedRangeMismatch
        expr: fastdp_fixed_range_mismatch == 1
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "Other nodes have a different fixed range than {{ $labels.instance }}"
          description: "give all nodes the same --fixed-range (FIXED_RANGE); until then, a fixed address can be given out twice"

      - alert: FastdpTaskFailing
        expr: rate(fastdp_task_failures_total{task!~"ebpf|nat"}[5m]) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The background task {{ $labels.task }} keeps failing on {{ $labels.instance }}"
          description: "see the agent's log: 'journalctl -u fastdp', or 'kubectl logs' on Kubernetes"

      # This covers every problem of the status that has no alert of its own.
      - alert: FastdpProblem
        expr: |
          fastdp_problems{code!~"connection_failed|packet_loss|ipam_owner_unreachable|pods_refused|policies_not_enforced|fixed_range_mismatch"} > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The agent at {{ $labels.instance }} reports the problem {{ $labels.code }}; 'fastdp doctor' explains it"
          description: "see the agent's log: 'journalctl -u fastdp', or 'kubectl logs' on Kubernetes"
