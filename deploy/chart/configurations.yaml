# What the value `configuration` adds to the agent's container, besides the password. The overlays render the same objects.
encrypted:
  args: [--min-protocol-version=2]
  env:
    - {name: RESTRICT_API, value: "1"}
    - {name: ESP_OFFLOAD, value: "1"}
trusted-lan:
  args: [--min-protocol-version=2, --trusted-subnets=$(TRUSTED_SUBNETS)]
  env:
    - {name: RESTRICT_API, value: "1"}
    - {name: ESP_OFFLOAD, value: "1"}
    - {name: DIRECT_ROUTING, value: "1"}
    - {name: EBPF, value: "1"}
    - {name: TRUSTED_SUBNETS, valueFrom: {configMapKeyRef: {name: fastdp-trusted, key: subnets}}}
nat:
  args: [--min-protocol-version=2]
  env:
    - {name: RESTRICT_API, value: "1"}
    - {name: ESP_OFFLOAD, value: "1"}
    - {name: NAT_TRAVERSAL, value: "1"}
