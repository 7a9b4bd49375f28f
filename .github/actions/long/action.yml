name: long
description: Runs .ci/long or .ci/explore with what their parts may need, which is root and micromamba.
inputs:
  command: {description: "The script and its arguments, such as long pinned.", required: true}
runs:
  using: composite
  steps:
    - uses: mamba-org/setup-micromamba@v2
    - shell: bash
      env: {COMMAND: "${{ inputs.command }}"}
      run: |
        read -ra words <<<"$COMMAND"
        git config --global safe.directory "$PWD"
        sudo env "PATH=$PATH" "HOME=$HOME" ".ci/${words[0]}" "${words[@]:1}"
