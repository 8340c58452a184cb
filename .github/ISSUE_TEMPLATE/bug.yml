name: Bug report
description: fastdp does not do what its manual says.
labels: [bug]
body:
  - type: markdown
    attributes:
      value: |
        Do not report a vulnerability here. `SECURITY.md` says how to report one.

        Run the commands below as root on an affected node. On Kubernetes, run them in that node's agent pod, as
        `docs/operate/troubleshooting.md` shows.
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
      description: Include the steps that reproduce the problem, and say what changed before it began.
    validations:
      required: true
  - type: textarea
    id: environment
    attributes:
      label: Environment
      description: >-
        Give the output of `fastdp version` and `uname -r`, the Linux distribution, and the version of Kubernetes or
        Docker. Mention any firewall or VPN on the nodes.
    validations:
      required: true
  - type: textarea
    id: doctor
    attributes:
      label: Output of `fastdp doctor`
      description: The doctor names many faults, together with their remedy. If it does not run, paste its error.
      render: text
    validations:
      required: true
  - type: textarea
    id: bundle
    attributes:
      label: Support bundle
      description: >-
        Attach the archive that `fastdp bundle` writes. It contains no password or key, but it does contain your
        addresses, host names and firewall rules, so review it before you publish it.
