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
        suite: [all, long]
        shard: [1, 2]
    uses: ./.github/workflows/test.yml
    with:
      command: scripts/test --${{ matrix.suite }} --shard ${{ matrix.shard }}/2
      reports: reports-${{ matrix.suite }}-${{ matrix.shard }}
      timeout-minutes: 360
