name: lostreply
description: A deterministic fault-injection test harness. Finds work that is lost or duplicated after a crash or a lost reply.
inputs:
  quick:
    description: If true, inject only the faults that find most bugs. Use it for pull requests, and run all faults at night.
    default: "false"
  shard:
    description: Run only this part of the faults, such as 2/4. The artifact gets the part's number, and is the input of join.
    default: ""
  arguments:
    description: Run lostreply once with these arguments, instead of all scenarios. Quotes group words, and nothing is expanded.
    default: ""
  setup-cache-key:
    description: >-
      A hash of all files that --setup reads. If it is given, the setup's rows and files go into GitHub's cache, with any
      secrets in them.
    default: ""
  artifact:
    description: The name under which the report is kept. Each job of a matrix needs its own, unless it is a shard.
    default: lostreply
runs:
  using: composite
  steps:
    - uses: actions/setup-go@v5
      with: {go-version-file: "${{ github.action_path }}/go.mod", cache: false}
    - name: Name the caches and the artifact
      id: names
      shell: bash
      env: {ARTIFACT: "${{ inputs.artifact }}", SHARD: "${{ inputs.shard }}"}
      run: |
        echo "artifact=$ARTIFACT${SHARD:+-${SHARD%/*}}" >>"$GITHUB_OUTPUT"
        echo "key=$(sha256sum <"$GITHUB_ACTION_PATH/go.sum" | cut -c-16)" >>"$GITHUB_OUTPUT"
        echo "day=$(date -u +%F)" >>"$GITHUB_OUTPUT"
    - uses: actions/cache@v4 # without the setup's result, programs' output and images, which may hold secrets
      with:
        key: lostreply-${{ runner.arch }}-${{ steps.names.outputs.key }}
        path: |
          ~/.cache/lostreply/*
          !~/.cache/lostreply/setup
          !~/.cache/lostreply/outputs
          !~/.cache/lostreply/images
          ~/.cache/go-build
          ~/go/pkg/mod
    - uses: actions/cache@v4 # it never updates an entry, so the key has all that makes a setup run again
      if: inputs.setup-cache-key != ''
      with:
        key: lostreply-setup-${{ runner.arch }}-${{ steps.names.outputs.key }}-${{ steps.names.outputs.day }}-${{ hashFiles('lostreply-tests/system.yaml', 'scenarios/system.yaml') }}-${{ inputs.setup-cache-key }}
        path: ~/.cache/lostreply/setup
    - name: Allow namespaces
      shell: bash
      run: |
        setting=/proc/sys/kernel/apparmor_restrict_unprivileged_userns
        [ ! -e $setting ] || echo 0 | sudo tee $setting
    - name: Run lostreply
      shell: bash
      env:
        ARGUMENTS: ${{ inputs.arguments }}
        QUICK: ${{ inputs.quick }}
        SHARD: ${{ inputs.shard }}
        LOSTREPLY_SETUP_KEY: ${{ inputs.setup-cache-key }}
      run: |
        lostreply=$GITHUB_ACTION_PATH/run.sh run=(run)
        case ${QUICK:-false} in
          true) run+=(--quick) ;;
          false) QUICK= ;;
          *) echo "::error::The input quick must be true or false." && exit 2 ;;
        esac
        if [ -n "$ARGUMENTS" ] && [ -n "$SHARD$QUICK" ]; then
          echo "::error::The inputs arguments and shard or quick exclude each other. Put --shard or --quick into the arguments."
          exit 2
        fi
        if [ -n "$ARGUMENTS" ]; then # xargs splits quoted words, and expands nothing
          xargs true <<<"$ARGUMENTS" || exit 2
          mapfile -d '' words < <(xargs printf '%s\0' <<<"$ARGUMENTS")
          exec "$lostreply" "${words[@]}"
        fi
        if [ -n "$SHARD" ]; then
          exec "$lostreply" "${run[@]}" --shard "$SHARD" --out "lostreply-out/${SHARD%/*}"
        fi
        exec "$lostreply" "${run[@]}" --no-skips --format github,html --out lostreply-out
    - uses: actions/upload-artifact@v4
      if: always()
      with:
        name: ${{ steps.names.outputs.artifact }}
        if-no-files-found: ignore
        path: lostreply-out
