name: Whitewater
description: Break a Raft key-value cluster while it is under load, judge what it did, and report.
inputs:
  scenario:
    description: A built-in scenario or the path of a scenario file.
    default: register-chaos
  base:
    description: A Git revision or a release. If it is given, a hunt judges the change from there, and no scenario is run.
    default: ""
  args:
    description: Further flags of whitewater run, such as --seed 7 --nodes 5. With a base, they are flags of whitewater hunt.
    default: ""
  version:
    description: latest builds the action's own commit. Any other module version needs a module proxy that serves Whitewater.
    default: latest
  store:
    description: The folder in which the run is kept.
    default: runs
  upload:
    description: Keep the run's folder as an artifact if it did not pass.
    default: "true"
outputs:
  verdict:
    description: pass, violation, claim missed, unknown, environment, internal error or interrupted.
    value: ${{ steps.run.outputs.verdict }}
  exit-code:
    description: The exit code; see docs/COMMANDS.md.
    value: ${{ steps.run.outputs.exit-code }}
  report:
    description: The path of the report page.
    value: ${{ steps.run.outputs.report }}
runs:
  using: composite
  steps:
    - uses: actions/setup-go@v5
      with:
        go-version: stable
        cache: false
    - name: Keep builds and the corpus
      if: inputs.base != ''
      uses: actions/cache@v4
      with:
        path: |
          ~/.cache/go-build
          ~/.cache/whitewater
          ~/go/pkg/mod
          ${{ inputs.store }}/corpus
        # A cache can't be changed, so each job saves a new one, and starts from the newest.
        key: whitewater-${{ runner.os }}-${{ github.run_id }}-${{ github.run_attempt }}
        restore-keys: whitewater-${{ runner.os }}-
    - name: Install
      shell: bash
      env:
        VERSION: ${{ inputs.version }}
      run: |
        if [ "$VERSION" = latest ]; then
          go install -C "$GITHUB_ACTION_PATH" ./cmd/whitewater
        else
          go install "github.com/whitewater-kv/whitewater/cmd/whitewater@$VERSION"
        fi
    - name: Run
      id: run
      shell: bash
      env:
        SCENARIO: ${{ inputs.scenario }}
        BASE: ${{ inputs.base }}
        ARGS: ${{ inputs.args }}
        STORE: ${{ inputs.store }}
      # ARGS is a list of flags, so it is split into words.
      run: |
        if [ -n "$BASE" ]; then set -- hunt --base "$BASE"; else set -- run "$SCENARIO"; fi
        "$(go env GOPATH)/bin/whitewater" "$@" --store "$STORE" --junit whitewater-junit.xml $ARGS
    - name: Keep the run
      if: failure() && inputs.upload == 'true'
      uses: actions/upload-artifact@v4
      with:
        name: whitewater-${{ github.run_id }}-${{ github.run_attempt }}-${{ strategy.job-index }}
        path: |
          ${{ inputs.store }}
          whitewater-junit.xml
        include-hidden-files: false
