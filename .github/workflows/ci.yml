# Every change runs the parts of .ci/run, in parallel. Each night, and for tags and manual runs, those of .ci/long run
# beside them. Each night also explores for an hour, which no other job depends on.
# A tag also builds the release. It is kept with the run, and not published.
name: ci
on:
  push: {branches: [main], tags: ["*"]}
  pull_request:
  workflow_dispatch:
  schedule: [{cron: "0 2 * * *"}]
permissions: {contents: read}
concurrency:
  group: ci-${{ github.ref }}-${{ github.event_name }}
  cancel-in-progress: true
jobs:
  parts:
    runs-on: ubuntu-latest
    outputs: {parts: "${{ steps.list.outputs.parts }}"}
    steps:
      - uses: actions/checkout@v4
      - id: list
        env: {LONG: "${{ github.ref_type == 'tag' || github.event_name == 'schedule' || github.event_name == 'workflow_dispatch' }}"}
        run: |
          parts=$(.ci/run --list | sed 's/^/run /' && if $LONG; then .ci/long --list | sed 's/^/long /'; fi)
          if [ "$GITHUB_EVENT_NAME" = schedule ]; then parts+=$'\nexplore --time 60m'; fi
          echo "parts=$(jq -cRn '[inputs]' <<<"$parts")" >>"$GITHUB_OUTPUT"
  check:
    needs: parts
    strategy: {fail-fast: false, matrix: {part: "${{ fromJSON(needs.parts.outputs.parts) }}"}}
    runs-on: ubuntu-latest
    timeout-minutes: ${{ startsWith(matrix.part, 'run ') && 30 || 90 }}
    continue-on-error: ${{ startsWith(matrix.part, 'explore ') }}
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with: {go-version-file: go.mod}
      - uses: actions/setup-node@v4
        with: {node-version: 26}
      - uses: actions/setup-python@v5
        with: {python-version: "3.11\n3.15"} # the last is the default. Some applications of others need 3.11
      - uses: actions/setup-java@v4
        with: {distribution: temurin, java-version: 25}
      # PostgreSQL binaries, initdb's output and npm packages.
      - uses: actions/cache@v4
        with:
          path: ~/.cache/lostreply
          key: lostreply-${{ runner.os }}-${{ matrix.part }}-${{ hashFiles('go.sum') }}
          restore-keys: lostreply-${{ runner.os }}-${{ matrix.part }}-
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0 # allows sandboxes
      - if: startsWith(matrix.part, 'run ')
        env: {PART: "${{ matrix.part }}"}
        run: .ci/run "${PART#run }"
      - if: ${{ !startsWith(matrix.part, 'run ') }}
        uses: ./.github/actions/long
        with: {command: "${{ matrix.part }}"}
      - uses: actions/upload-artifact@v4
        if: always()
        with: {name: "results-${{ matrix.part }}", path: out, if-no-files-found: ignore}
  vulnerabilities:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with: {go-version: stable}
      - run: go run golang.org/x/vuln/cmd/govulncheck@latest ./...
  release:
    needs: [check, vulnerabilities]
    if: github.ref_type == 'tag'
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
        with: {fetch-depth: 0}
      - uses: actions/setup-go@v5
        with: {go-version-file: go.mod}
      - uses: goreleaser/goreleaser-action@v6
        with: {version: v2.11.2, args: release}
      - run: docker save lostreply | gzip >out/release/image.tar.gz
      - run: tar -C out/release -czf out/release/npm.tar.gz npm # an artifact would lose the files' modes
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: |
            out/release/*.tar.gz
            out/release/*.deb
            out/release/*.rpm
            out/release/*.whl
            out/release/checksums.txt
