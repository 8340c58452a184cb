# What the value `configuration` adds to the agent's container, besides the password. The overlays render the same objects.
encrypted:
  env:
    - {name: ESP_OFFLOAD, value: "1"}
trusted-lan:
  args: [--trusted-subnets=$(TRUSTED_SUBNETS)]
  env:
    - {name: ESP_OFFLOAD, value: "1"}
    - {name: DIRECT_ROUTING, value: "1"}
    - {name: EBPF, value: "1"}
    - {name: TRUSTED_SUBNETS, valueFrom: {configMapKeyRef: {name: fastdp-trusted, key: subnets}}}
nat:
  env:
    - {name: ESP_OFFLOAD, value: "1"}
    - {name: NAT_TRAVERSAL, value: "1"}
