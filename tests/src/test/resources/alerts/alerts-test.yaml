# For 'promtool test rules': each alert once, on a node a; node b is well and has none.
rule_files: [alerts.yaml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - {series: 'weave_connections{instance="a",state="pending",type="none",encryption=""}', values: '2x60'}
      - {series: 'fastdp_failed_connections{instance="a"}', values: '0x30 1x30'}
      - {series: 'weave_connections{instance="b",state="established",type="fastdp",encryption=""}', values: '5x60'}
      - {series: 'weave_connections{instance="b",state="failed",type="unknown",encryption=""}', values: '3x60'}
      - {series: 'fastdp_lossy_paths{instance="a"}', values: '0x30 1x12 0x2 1x15'}
      - {series: 'fastdp_lossy_paths{instance="b"}', values: '0x45 9x3 0x11'}
      - {series: 'fastdp_failed_connections{instance="b"}', values: '0x60'}
      - {series: 'fastdp_sleeve_connections{instance="b",reason="nat"}', values: '2x60'}
      - {series: 'fastdp_sleeve_connections{instance="a",reason="silence"}', values: '1x60'}
      - {series: 'fastdp_sleeve_connections{instance="a",reason="no_datapath"}', values: '3x60'}
      - {series: 'fastdp_sleeve_connections{instance="b",reason="silence"}', values: '0x60'}
      - {series: 'fastdp_sleeve_connections{instance="b",reason="no_datapath"}', values: '0x60'}
      - {series: 'fastdp_sleeve_connections{instance="b",reason="not_offered"}', values: '1x60'}
      - {series: 'fastdp_direct_paths{instance="a",ip_version="4",state="probes_lost"}', values: '2x60'}
      - {series: 'fastdp_direct_paths{instance="b",ip_version="4",state="probes_lost"}', values: '0x50 1x10'}
      - {series: 'fastdp_direct_paths{instance="b",ip_version="4",state="other_segment"}', values: '3x60'}
      - {series: 'fastdp_upcalls_lost_total{instance="a"}', values: '0x60'}
      - {series: 'fastdp_sleeve_drops_total{instance="a",reason="queue_full"}', values: '0+60x60'}
      - {series: 'fastdp_upcalls_lost_total{instance="b"}', values: '7x60'}
      - {series: 'fastdp_sleeve_drops_total{instance="b",reason="queue_full"}', values: '9x60'}
      - {series: 'fastdp_sleeve_drops_total{instance="b",reason="forged"}', values: '0+60x60'}
      - {series: 'fastdp_foreign_flows_total{instance="a"}', values: '0+6x60'}
      - {series: 'fastdp_drift_repaired_total{instance="a"}', values: '0+6x60'}
      - {series: 'fastdp_foreign_flows_total{instance="b"}', values: '3x60'}
      - {series: 'fastdp_drift_repaired_total{instance="b"}', values: '3x60'}
      - {series: 'weave_ipam_unreachable_count{instance="a"}', values: '1x60'}
      - {series: 'weave_ipam_unreachable_count{instance="b"}', values: '0x60'}
      - {series: 'weave_ipam_pending_allocates{instance="a"}', values: '4x60'}
      - {series: 'weave_ipam_pending_allocates{instance="b"}', values: '0x60'}
      - {series: 'fastdp_pods_refused{instance="a"}', values: '1x60'}
      - {series: 'fastdp_pods_refused{instance="b"}', values: '0x55 1x5'}
      - {series: 'fastdp_policies_in_force{instance="a"}', values: '0x60'}
      - {series: 'fastdp_policies_in_force{instance="b"}', values: '1x60'}
      - {series: 'fastdp_ebpf_active{instance="a"}', values: '0x60'}
      - {series: 'fastdp_ebpf_active{instance="b"}', values: '1x60'}
      - {series: 'fastdp_ebpf_supported{instance="a"}', values: '1x60'}
      - {series: 'fastdp_ebpf_active{instance="c"}', values: '0x60'}
      - {series: 'fastdp_ebpf_supported{instance="c"}', values: '0x60'}
      - {series: 'fastdp_nat_traversal_active{instance="a"}', values: '0x60'}
      - {series: 'fastdp_nat_traversal_active{instance="b"}', values: '1x60'}
      - {series: 'fastdp_source_guard_refused_total{instance="a"}', values: '0+6x60'}
      - {series: 'fastdp_source_guard_refused_total{instance="b"}', values: '3x60'}
      - {series: 'fastdp_fixed_range_mismatch{instance="a"}', values: '1x60'}
      - {series: 'fastdp_fixed_range_mismatch{instance="b"}', values: '0x50 1x10'}
      - {series: 'fastdp_task_failures_total{instance="a"}', values: '0+2x60'}
      - {series: 'fastdp_task_failures_total{instance="b"}', values: '0x40 1x20'}
      - {series: 'process_start_time_seconds{instance="a"}', values: '1x40 2x4 3x4 4x9'}
      - {series: 'process_start_time_seconds{instance="b"}', values: '1x40 2x20'}
      - {series: 'fastdp_threads{instance="a"}', values: '20x60'}
      - {series: 'fastdp_threads{instance="b"}', values: '20x60'}
      - {series: 'fastdp_threads{instance="gone"}', values: '20x45'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 58m
        exp_samples:
          - {labels: '{alertname="FastdpAgentAway",instance="gone"}', value: 1}
          - {labels: '{alertname="FastdpAgentRestarts",instance="a"}', value: 1}
          - {labels: '{alertname="FastdpPathBlocked",instance="a"}', value: 1}
          - {labels: '{alertname="FastdpNoConnection",instance="a"}', value: 1}
          - {labels: '{alertname="FastdpSlowPath",instance="a"}', value: 1}
          - {labels: '{alertname="FastdpPacketLoss",instance="a"}', value: 1}
          - {labels: '{alertname="FastdpNoDatapath",instance="a"}', value: 1}
          - {labels: '{alertname="FastdpDirectRoutingBlocked",instance="a"}', value: 1}
          - {labels: '{alertname="FastdpOverloaded",instance="a"}', value: 1}
          - {labels: '{alertname="FastdpForeignFlows",instance="a"}', value: 1}
          - {labels: '{alertname="FastdpAddressesOutOfReach",instance="a"}', value: 1}
          - {labels: '{alertname="FastdpPodsWaitForAddresses",instance="a"}', value: 1}
          - {labels: '{alertname="FastdpPodsRefused",instance="a"}', value: 1}
          - {labels: '{alertname="FastdpPoliciesNotInForce",instance="a"}', value: 1}
          - {labels: '{alertname="FastdpEbpfCacheOff",instance="a"}', value: 1}
          - {labels: '{alertname="FastdpNatTraversalOff",instance="a"}', value: 1}
          - {labels: '{alertname="FastdpAddressClaimRefused",instance="a"}', value: 1}
          - {labels: '{alertname="FastdpFixedRangeMismatch",instance="a"}', value: 1}
          - {labels: '{alertname="FastdpTaskFailing",instance="a"}', value: 1}
  # An agent stays away until it is back; an update gives it another pod, and a removed node is not missed.
  - interval: 1m
    input_series:
      - {series: 'up{instance="gone"}', values: '1x60 0x700'}
      - {series: 'fastdp_threads{instance="gone",pod="weave-net-1"}', values: '20x60'}
      - {series: 'up{instance="back"}', values: '1x60 0x60 1x600'}
      - {series: 'fastdp_threads{instance="back",pod="weave-net-2"}', values: '20x60 _x60 20x600'}
      - {series: 'up{instance="updated"}', values: '1x800'}
      - {series: 'fastdp_threads{instance="updated",pod="weave-net-3"}', values: '20x60'}
      - {series: 'fastdp_threads{instance="updated",pod="weave-net-4"}', values: '_x60 20x700'}
      - {series: 'up{instance="removed"}', values: '1x60'}
      - {series: 'fastdp_threads{instance="removed",pod="weave-net-5"}', values: '20x60'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 75m
        exp_samples:
          - {labels: '{alertname="FastdpAgentAway",instance="gone"}', value: 1}
          - {labels: '{alertname="FastdpAgentAway",instance="back"}', value: 1}
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 10h
        exp_samples:
          - {labels: '{alertname="FastdpAgentAway",instance="gone"}', value: 1}
  # Where "up" is not collected.
  - interval: 1m
    input_series:
      - {series: 'fastdp_threads{instance="gone"}', values: '20x60'}
      - {series: 'fastdp_threads{instance="well"}', values: '20x800'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 10h
        exp_samples:
          - {labels: '{alertname="FastdpAgentAway",instance="gone"}', value: 1}
  # A full disk and a kernel without ESP have no alerts of their own. A failed connection has.
  - interval: 1m
    input_series:
      - {series: 'fastdp_problems{instance="a",code="state_not_saved"}', values: '1x60'}
      - {series: 'fastdp_problems{instance="a",code="sleeve_fallback"}', values: '1x60'}
      - {series: 'fastdp_problems{instance="b",code="connection_failed"}', values: '1x60'}
      - {series: 'fastdp_problems{instance="b",code="other"}', values: '0x60'}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="FastdpProblem",instance="a"}', value: 2}
