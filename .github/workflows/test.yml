# Runs one test command in the environment that the scripts expect: Debian 12, as root. The other workflows call this one.
name: Test

on:
  workflow_call:
    inputs:
      command:
        description: The command to run in the root of the clone.
        required: true
        type: string
      reports:
        description: The name under which the logs of a failed run are saved. It must be unique in a workflow.
        default: reports
        type: string
      timeout-minutes:
        description: The time after which the job is cancelled.
        required: true
        type: number

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ inputs.timeout-minutes }}
    container:
      image: debian:12
      # The lab creates namespaces, mounts and cgroups, and loads the runner's kernel modules.
      options: --privileged --cgroupns=host --shm-size=8g
      volumes:
        - /lib/modules:/lib/modules:ro
    steps:
      - name: Install what the next steps need
        run: |
          apt-get update -q
          apt-get install -q -y --no-install-recommends bzip2 ca-certificates curl git
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
        with:
          # The upgrade tests build the latest release from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - name: Install Maven
        env:
          VERSION: 3.10.3
        run: |
          curl -fsS "https://archive.apache.org/dist/maven/maven-3/$VERSION/binaries/apache-maven-$VERSION-bin.tar.gz" | tar -xz -C /opt
          echo "/opt/apache-maven-$VERSION/bin" >>"$GITHUB_PATH"
      # The scripts download Kubernetes and actionlint with it.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Run ${{ inputs.command }}
        env:
          COMMAND: ${{ inputs.command }}
        run: sh -c "$COMMAND"
      - name: Save the logs and reports
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: ${{ inputs.reports }}
          path: |
            target/*.log
            target/e2e*/
            **/surefire-reports/
