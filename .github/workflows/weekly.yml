name: All tests

on:
  schedule:
    - cron: "17 2 * * 0"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  all:
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    uses: ./.github/workflows/test.yml
    with:
      command: scripts/test --all --shard ${{ matrix.shard }}/4
      reports: reports-${{ matrix.shard }}
      timeout-minutes: 360
