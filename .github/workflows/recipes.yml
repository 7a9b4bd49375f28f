# Runs the recipes in docs/guides/MACHINES.md for several machines, when they or their tests change, and for a tag.
name: recipes
on:
  push: {branches: [main], tags: ["*"], paths: [docs/guides/MACHINES.md, harness/selftest/docs/testdata/recipes/**, action.yml, .github/workflows/recipes.yml]}
  pull_request: {paths: [docs/guides/MACHINES.md, harness/selftest/docs/testdata/recipes/**, action.yml, .github/workflows/recipes.yml]}
  workflow_dispatch:
permissions: {contents: read}
jobs:
  recipes:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with: {go-version-file: go.mod}
      - uses: actions/setup-node@v4
        with: {node-version: 26}
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0 # allows sandboxes
      - uses: ./.github/actions/long
        with: {command: explore --time 80m recipes}
