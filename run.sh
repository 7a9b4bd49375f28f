#!/usr/bin/env bash
# Builds lostreply and runs it with the given arguments. Without a subcommand, it runs all scenarios.
# LOSTREPLY_BIN overrides the binary's path, which is bin/lostreply by default.
set -euo pipefail
fail() { echo "run.sh: $1" >&2; exit 3; }
[ "$(uname)" = Linux ] || fail "lostreply needs Linux. On macOS, run it in a container:
  docker run --rm -v \"\$PWD:/src\" -w /src --privileged golang ./run.sh"
here=$(dirname -- "$(realpath -- "${BASH_SOURCE[0]}")")
binary=${LOSTREPLY_BIN:-$here/bin/lostreply}
case $binary in /*) ;; *) binary=$PWD/$binary ;; esac
command -v go >/dev/null || fail "Go is needed, and no go is in PATH: install it from https://go.dev/dl"
[ -e "$binary" ] || echo "run.sh: building lostreply; the first time this takes minutes on a small machine" >&2
# Two runs may build at once. With GOTMPDIR on the same file system, go build replaces the binary atomically.
# The leading dot hides a killed build's leftovers from `go test ./...`.
temporary=${binary%/*}/.lostreply-build
mkdir -p "$temporary" && GOTMPDIR=$temporary go -C "$here" build -buildvcs=false -o "$binary" ./cmd/lostreply ||
  fail "lostreply does not build, see above; if a folder can't be written to, name another in LOSTREPLY_BIN"
LOSTREPLY_COMMAND=$(printf %q "$0") exec "$binary" "$@"
