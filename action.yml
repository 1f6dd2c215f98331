name: Whitewater
description: Break a Raft key-value cluster while it is under load, judge what it did, and report.
inputs:
  command:
    description: run, hunt, or bench. The default is hunt if there is a base, and run otherwise.
    default: ""
  scenario:
    description: A built-in scenario or the path of a scenario file, for run and bench. For run, it can be a directory of findings, and the default is register-chaos.
    default: ""
  base:
    description: A Git revision, a release, a directory, or a target file. If it is given, hunt or bench tests the change since that build.
    default: ""
  args:
    description: Further flags, such as --seed 7 --claim 'read.p99 < 25ms'. Quotes group words, and nothing is expanded.
    default: ""
  version:
    description: latest builds the action's own commit. Any other module version needs a module proxy that serves Whitewater.
    default: latest
  store:
    description: The directory in which the run is kept.
    default: runs
  upload:
    description: Keep the run's directory as an artifact if it did not pass.
    default: "true"
  prepare:
    description: Allow user namespaces, FUSE, and TUN on a Linux runner, with sudo. Tracing, --net, and disk faults need them. auto only changes GitHub's hosted runners, true also self-hosted ones, and false none.
    default: auto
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
    - name: Note the job's settings
      id: job
      shell: bash
      # GitHub rejects a second artifact with the same name, so each further use of the action in a job gets a number.
      run: |
        echo >>"$RUNNER_TEMP/whitewater-uses"
        use=$(($(wc -l <"$RUNNER_TEMP/whitewater-uses")))
        [ "$use" = 1 ] || echo "suffix=-$use" >>"$GITHUB_OUTPUT"
        echo "toolchain=${GOTOOLCHAIN-}" >>"$GITHUB_OUTPUT"
        if root=$(GOTOOLCHAIN=local go env GOROOT 2>/dev/null); then echo "go=$root/bin" >>"$GITHUB_OUTPUT"; fi
    - name: Set up Go
      uses: actions/setup-go@v6
      with:
        # Simulations patch Go's runtime, so they only support known releases, and setup-go forbids switching to another one.
        go-version: "1.27.3"
        cache: false
    - name: Prepare the runner
      id: prepare
      shell: bash
      env:
        PREPARE: ${{ inputs.prepare }}
      # What can't be changed is no error here, because Whitewater reports what the runner lacks if it needs that.
      run: |
        skip() { echo "The runner is unchanged: $1."; exit 0; }
        case "$PREPARE" in
          auto) [ "$RUNNER_ENVIRONMENT" = github-hosted ] || skip "it is self-hosted, and prepare isn't true" ;;
          true) ;;
          false) skip "prepare is false" ;;
          *) echo "prepare: expected auto, true, or false, got $PREPARE" >&2; exit 64 ;;
        esac
        [ "$RUNNER_OS" = Linux ] || skip "it doesn't run Linux"
        sudo -n true 2>/dev/null || skip "sudo is missing, or needs a password"

        needed=false
        as_root() {
          needed=true
          if sudo -n "$@" >/dev/null; then echo "Ran: sudo $*"; else echo "::warning::sudo $* failed, so some faults may be unavailable"; fi
        }
        restriction=kernel.apparmor_restrict_unprivileged_userns
        if [ "$(sysctl -n "$restriction" 2>/dev/null)" = 1 ]; then as_root sysctl -w "$restriction=0"; fi
        for device in /dev/fuse /dev/net/tun; do
          if ! test -e "$device"; then as_root modprobe "${device##*/}"; fi
          if test -e "$device" && ! test -w "$device"; then as_root chmod 666 "$device"; fi
        done
        "$needed" || skip "it already allows user namespaces, FUSE, and TUN"
    - name: Choose the cache keys
      id: keys
      shell: bash
      env:
        VERSION: ${{ inputs.version }}
        COMMAND: ${{ inputs.command }}
        BASE: ${{ inputs.base }}
        MODULES: ${{ hashFiles('**/go.sum') }}
      # A branch name may mean another commit tomorrow, so the build's key comes from the source itself.
      run: |
        sum=$(command -v sha256sum || command -v shasum)
        if [ "$VERSION" = latest ]; then
          source=$(cd "$GITHUB_ACTION_PATH" && find . -name .git -prune -o -type f -exec "$sum" {} + | LC_ALL=C sort)
        else
          source=$(GOMODCACHE=$RUNNER_TEMP/whitewater-modules go list -C "$RUNNER_TEMP" -m "github.com/whitewater-kv/whitewater@$VERSION")
        fi
        build=$("$sum" <<<"$(go env GOVERSION) $source")
        build=${build:0:32}

        # A cache can't be changed. A job that hunts or builds a base saves a new one, and any other only if it may have compiled something new.
        if [ -n "$BASE" ] || [ "$COMMAND" = hunt ]; then
          command=${COMMAND:-hunt} generation=$GITHUB_RUN_ID-$GITHUB_RUN_ATTEMPT
        else
          command=${COMMAND:-run} generation=$build-$MODULES
        fi
        printf '%s\n' "program=$(go env GOPATH)/bin/whitewater" "build=$build" "command=$command" "generation=$generation" >>"$GITHUB_OUTPUT"
    - name: Restore Whitewater
      id: program
      uses: actions/cache/restore@v5
      with:
        path: ${{ steps.keys.outputs.program }}
        key: whitewater-program-${{ runner.os }}-${{ runner.arch }}-${{ steps.keys.outputs.build }}
    - name: Restore builds, the corpus, and what hunts know
      id: cache
      uses: actions/cache/restore@v5
      with:
        path: |
          ~/.cache/go-build
          ~/.cache/whitewater
          ~/Library/Caches/go-build
          ~/Library/Caches/whitewater
          ~/go/pkg/mod
          ${{ inputs.store }}/corpus
          ${{ inputs.store }}/answers
          ${{ inputs.store }}/hunts/*/hunt.json
        key: whitewater-${{ runner.os }}-${{ steps.keys.outputs.command }}-${{ runner.arch }}-${{ github.job }}-${{ strategy.job-index }}${{ steps.job.outputs.suffix }}-${{ steps.keys.outputs.generation }}
        restore-keys: whitewater-${{ runner.os }}-${{ steps.keys.outputs.command }}-
    - name: Install
      if: steps.program.outputs.cache-hit != 'true'
      shell: bash
      env:
        VERSION: ${{ inputs.version }}
        # The build takes less CPU time without debug information, and with less garbage collection in the compiler.
        GOFLAGS: -gcflags=all=-dwarf=false -ldflags=-w
        GOGC: "400"
      run: |
        if [ "$VERSION" = latest ]; then
          go install -C "$GITHUB_ACTION_PATH" ./cmd/whitewater
        else
          go install "github.com/whitewater-kv/whitewater/cmd/whitewater@$VERSION"
        fi
    - name: Save Whitewater
      if: steps.program.outputs.cache-hit != 'true'
      uses: actions/cache/save@v5
      with:
        path: ${{ steps.keys.outputs.program }}
        key: ${{ steps.program.outputs.cache-primary-key }}
    - name: Run
      id: run
      shell: bash
      env:
        COMMAND: ${{ inputs.command }}
        SCENARIO: ${{ inputs.scenario }}
        BASE: ${{ inputs.base }}
        ARGS: ${{ inputs.args }}
        STORE: ${{ inputs.store }}
        SUFFIX: ${{ steps.job.outputs.suffix }}
      # xargs splits ARGS into words as a shell would, but runs nothing that is in them.
      run: |
        if [ -n "$BASE" ]; then set -- "${COMMAND:-hunt}" --base "$BASE"; else set -- "${COMMAND:-run}"; fi
        case "$1" in
          run) set -- "$@" "${SCENARIO:-register-chaos}" ;;
          bench) set -- "$@" ${SCENARIO:+"$SCENARIO"} ;;
          hunt) [ -z "$SCENARIO" ] || { echo "scenario: a hunt generates its own; remove $SCENARIO, or set command to bench" >&2; exit 64; } ;;
          *) echo "command: expected run, hunt, or bench, got $1" >&2; exit 64 ;;
        esac
        set -- "$@" --store "$STORE" --junit "whitewater-junit${SUFFIX-}.xml"
        words=$(printf '%s\n' "$ARGS" | xargs printf '%s\n') || exit 64
        if [ -n "$words" ]; then
          while IFS= read -r word; do set -- "$@" "$word"; done <<<"$words"
        fi
        "$(go env GOPATH)/bin/whitewater" "$@"
    - name: Restore the job's Go
      id: restore
      if: always() && steps.job.outcome == 'success'
      shell: bash
      env:
        JOB_GO: ${{ steps.job.outputs.go }}
        JOB_TOOLCHAIN: ${{ steps.job.outputs.toolchain }}
      # setup-go changes PATH and GOTOOLCHAIN for all later steps of the job.
      run: |
        [ -z "$JOB_GO" ] || echo "$JOB_GO" >>"$GITHUB_PATH"
        echo "GOTOOLCHAIN=$JOB_TOOLCHAIN" >>"$GITHUB_ENV"
    - name: Forget hunts that are older than a month
      if: always() && steps.cache.outcome == 'success'
      shell: bash
      env:
        STORE: ${{ inputs.store }}
      # Only those that came from the cache, which have no other file.
      run: |
        for hunt in "$STORE"/hunts/*/; do
          if [ "$(ls "$hunt" 2>/dev/null)" = hunt.json ]; then find "$hunt" -name hunt.json -mtime +30 -delete; fi
        done
    - name: Save builds, the corpus, and what hunts know
      if: always() && steps.cache.outcome == 'success' && steps.cache.outputs.cache-hit != 'true'
      uses: actions/cache/save@v5
      with:
        path: |
          ~/.cache/go-build
          ~/.cache/whitewater
          ~/Library/Caches/go-build
          ~/Library/Caches/whitewater
          ~/go/pkg/mod
          ${{ inputs.store }}/corpus
          ${{ inputs.store }}/answers
          ${{ inputs.store }}/hunts/*/hunt.json
        key: ${{ steps.cache.outputs.cache-primary-key }}
    - name: Keep the run
      if: failure() && inputs.upload == 'true'
      uses: actions/upload-artifact@v6
      # It follows links, so it would upload the newest run five times.
      with:
        name: whitewater-${{ github.job }}-${{ github.run_id }}-${{ github.run_attempt }}-${{ strategy.job-index }}${{ steps.job.outputs.suffix }}
        path: |
          ${{ inputs.store }}
          !${{ inputs.store }}/latest
          !${{ inputs.store }}/current
          !${{ inputs.store }}/*/latest
          !${{ inputs.store }}/*/current
          whitewater-junit${{ steps.job.outputs.suffix }}.xml
        include-hidden-files: false
