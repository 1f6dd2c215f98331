# An example to copy: a matrix of scenarios, sharded over jobs, every night. Each job writes its part of the step summary and
# annotates what it found; runs that did not pass are kept.
name: chaos
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
    inputs:
      matrix:
        description: The matrix file
        default: .github/chaos.yaml
permissions:
  contents: read
jobs:
  chaos:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with:
          go-version-file: go.mod
      - run: go build -o whitewater ./cmd/whitewater
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0 # the members' disks need user namespaces
      - run: ./whitewater doctor
      - run: >-
          ./whitewater matrix run "$MATRIX" --shard ${{ matrix.shard }}/${{ strategy.job-total }}
          --budget 45m --accepted known --junit junit.xml
        env:
          MATRIX: ${{ inputs.matrix || '.github/chaos.yaml' }}
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: runs-${{ matrix.shard }}
          path: |
            runs
            junit.xml
