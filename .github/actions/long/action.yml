name: long
description: Runs one part of .ci/long, with what that says it needs.
inputs:
  part: {description: The name of the part., required: true}
runs:
  using: composite
  steps:
    - id: part
      shell: bash
      run: echo "needs=$(.ci/long --needs ${{ inputs.part }})" >>"$GITHUB_OUTPUT"
    - if: contains(steps.part.outputs.needs, 'micromamba')
      uses: mamba-org/setup-micromamba@v2
    - shell: bash
      env: {PART: "${{ inputs.part }}", NEEDS: "${{ steps.part.outputs.needs }}"}
      run: |
        case $NEEDS in
        *debian-12*)
          docker run --privileged --env GOTOOLCHAIN=auto --env GOFLAGS=-buildvcs=false --volume "$PWD:/src" --workdir /src \
            --volume "$(command -v micromamba):/usr/local/bin/micromamba" --volume "$JAVA_HOME:/opt/java" \
            --env JAVA_HOME=/opt/java golang:bookworm sh -c 'PATH=$JAVA_HOME/bin:$PATH .ci/long "$0"' "$PART"
          ;;
        *root*) sudo git config --global safe.directory "$PWD" && sudo env "PATH=$PATH" .ci/long "$PART" ;;
        *) .ci/long "$PART" ;;
        esac
