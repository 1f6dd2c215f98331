name: check
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 100 # more than the timeout of the slow tests, so that a hung test prints its stack traces
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with:
          go-version-file: go.mod
      - run: .ci/run
  findings:
    name: Findings, with our own action
    runs-on: ubuntu-latest
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with:
          go-version-file: go.mod
          cache: false # the action caches the same directories
      - run: go build -o .github/findings/raft ./examples/stores/raft
      # The finding was traced, so the job only passes if the action has prepared the runner.
      - uses: ./
        with:
          scenario: .github/findings/forgotten-log.yaml
  readme:
    name: README commands (${{ matrix.runner }})
    strategy:
      fail-fast: false
      matrix:
        runner: [macos-latest, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with:
          go-version-file: go.mod
      - run: go run ./cmd/whitewater run
      - run: go test ./...
        if: ${{ !cancelled() }}
