name: lostreply
description: A deterministic fault-injection test harness. Finds work that is lost or duplicated after a crash or a lost reply.
inputs:
  time:
    description: How long try looks for new bugs. It begins with what has changed.
    default: 5m
  arguments:
    description: Run lostreply only once, with these arguments. Quotes group words, and nothing is expanded. By default, it runs try if the project has used it, and then your scenarios.
    default: ""
  setup-cache-key:
    description: >-
      A hash of all files that --setup reads. If it is given, the setup's rows and files go into GitHub's cache, with any
      secrets in them.
    default: ""
  artifact:
    description: The name under which the report is kept. Each job of a matrix needs its own.
    default: lostreply
runs:
  using: composite
  steps:
    - uses: actions/setup-go@v5
      with: {go-version-file: "${{ github.action_path }}/go.mod", cache: false}
    - name: Name the caches
      id: cache
      shell: bash
      run: |
        echo "key=$(sha256sum <"$GITHUB_ACTION_PATH/go.sum" | cut -c-16)" >>"$GITHUB_OUTPUT"
        echo "day=$(date -u +%F)" >>"$GITHUB_OUTPUT"
    - uses: actions/cache@v4 # without the setup's result, recorded runs and images, which may hold secrets
      with:
        key: lostreply-${{ runner.arch }}-${{ steps.cache.outputs.key }}
        path: |
          ~/.cache/lostreply/*
          !~/.cache/lostreply/setup
          !~/.cache/lostreply/tries
          !~/.cache/lostreply/images
          ~/.cache/go-build
          ~/go/pkg/mod
    - uses: actions/cache@v4 # it never updates an entry, so the key has all that makes a setup run again
      if: inputs.setup-cache-key != ''
      with:
        key: lostreply-setup-${{ runner.arch }}-${{ steps.cache.outputs.key }}-${{ steps.cache.outputs.day }}-${{ hashFiles('lostreply-tests/system.yaml', 'scenarios/system.yaml') }}-${{ inputs.setup-cache-key }}
        path: ~/.cache/lostreply/setup
    - name: Allow namespaces
      shell: bash
      run: |
        setting=/proc/sys/kernel/apparmor_restrict_unprivileged_userns
        [ ! -e $setting ] || echo 0 | sudo tee $setting
    - name: Fetch the base branch # try compares with it, and a shallow clone lacks it
      shell: bash
      env: {BASE: "${{ github.event.pull_request.base.sha || github.event.merge_group.base_sha }}"}
      run: |
        [ -n "$BASE" ] && { [ -f lostreply-tests/points.txt ] || [ -f scenarios/points.txt ]; } || exit 0
        git cat-file -e "$BASE^{commit}" 2>/dev/null || git fetch --quiet --no-tags --depth=1 origin "$BASE" || {
          echo "::error::The base branch can't be fetched. Give actions/checkout the input fetch-depth: 0."
          exit 3
        }
    - name: Run lostreply
      shell: bash
      env:
        ARGUMENTS: ${{ inputs.arguments }}
        BASE: ${{ github.event.pull_request.base.sha || github.event.merge_group.base_sha }}
        LOSTREPLY_TIME: ${{ inputs.time }}
        LOSTREPLY_SETUP_KEY: ${{ inputs.setup-cache-key }}
      run: |
        lostreply=$GITHUB_ACTION_PATH/run.sh status=0
        if [ -n "$ARGUMENTS" ]; then # xargs splits quoted words, and expands nothing
          xargs true <<<"$ARGUMENTS" || exit 2
          mapfile -d '' words < <(xargs printf '%s\0' <<<"$ARGUMENTS")
          exec "$lostreply" "${words[@]}"
        fi
        if [ -f lostreply-tests/points.txt ] || [ -f scenarios/points.txt ]; then # the project uses try
          "$lostreply" try --time "$LOSTREPLY_TIME" ${BASE:+--base "$BASE"} || status=$?
          if [ -z "$(find lostreply-tests scenarios -name '*.y*ml' ! -name system.yaml ! -name try-state.yaml ! -path '*/services/*' 2>/dev/null)" ]; then
            exit $status # there is no test to run
          fi
        else
          echo "::notice::Only the scenarios run. To run try too, run it once yourself, and commit its points.txt."
        fi
        "$lostreply" run --no-skips --format github,html --out lostreply-out
        exit $status
    - uses: actions/upload-artifact@v4
      if: always()
      with:
        name: ${{ inputs.artifact }}
        if-no-files-found: ignore
        path: |
          lostreply-out
          lostreply-tests
          scenarios
