name: lostreply
description: Tests whether your worker loses or repeats work when it crashes, or when a reply is lost.
inputs:
  arguments:
    description: The arguments of lostreply, as in a shell. By default it runs your scenarios.
    default: --no-skips --format github,html --out lostreply-out
  artifact:
    description: The name under which the report is kept. Each job of a matrix needs its own.
    default: lostreply
runs:
  using: composite
  steps:
    - uses: actions/setup-go@v5
      with: {go-version-file: "${{ github.action_path }}/go.mod", cache: false}
    - name: Name the cache
      id: cache
      shell: bash
      run: echo "key=$(sha256sum <"$GITHUB_ACTION_PATH/go.sum" | cut -c-16)" >>"$GITHUB_OUTPUT"
    - uses: actions/cache@v4 # without what --setup has made, which may hold secrets
      with:
        key: lostreply-${{ runner.arch }}-${{ steps.cache.outputs.key }}
        path: |
          ~/.cache/lostreply/*
          !~/.cache/lostreply/setup
          ~/.cache/go-build
          ~/go/pkg/mod
    - name: Allow namespaces
      shell: bash
      run: |
        setting=/proc/sys/kernel/apparmor_restrict_unprivileged_userns
        [ ! -e $setting ] || echo 0 | sudo tee $setting
    - name: Run lostreply
      shell: bash
      env: {ARGUMENTS: "${{ inputs.arguments }}"}
      run: eval "\"\$GITHUB_ACTION_PATH/run.sh\" $ARGUMENTS"
    - uses: actions/upload-artifact@v4
      if: always()
      with:
        name: ${{ inputs.artifact }}
        if-no-files-found: ignore
        path: |
          lostreply-out
          lostreply-tests
