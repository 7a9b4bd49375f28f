# Every change runs .ci/run. Tags and manual runs also run .ci/long.
name: ci
on:
  push: {branches: [main], tags: ["*"]}
  pull_request:
  workflow_dispatch:
permissions: {contents: read}
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true
jobs:
  all:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with: {go-version-file: go.mod}
      # PostgreSQL binaries, initdb's output and npm packages.
      - uses: actions/cache@v4
        with:
          path: ~/.cache/lostreply
          key: lostreply-${{ runner.os }}-${{ hashFiles('go.sum') }}
          restore-keys: lostreply-${{ runner.os }}-
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0 # allows sandboxes
      - run: .ci/run
        timeout-minutes: 30
      - run: .ci/long
        if: github.ref_type == 'tag' || github.event_name == 'workflow_dispatch'
      - uses: actions/upload-artifact@v4
        if: always()
        with: {name: results, path: out, if-no-files-found: ignore}
