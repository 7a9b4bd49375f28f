#!/usr/bin/env bash
# Builds lostreply and runs it with the given arguments. Without a subcommand, it runs all scenarios.
# In a release's archive, it takes the binary that is there.
# LOSTREPLY_BIN overrides the binary's path, which is bin/lostreply by default.
# With LOSTREPLY_IMAGE, it runs in a container of that image: see docs/reference/ENVIRONMENT.md. A Compose project needs none.
set -euo pipefail
fail() { echo "run.sh: $1" >&2; exit 3; }
self=$(printf %q "$0")
here=$(dirname -- "$(realpath -- "${BASH_SOURCE[0]}")")

# Copies the output of go build, but names a package only every 15 seconds.
sparse() {
  local line shown=$SECONDS
  while IFS= read -r line; do
    if [[ $line == *[[:space:]:]* ]]; then echo "$line"
    elif ((SECONDS - shown >= 15)); then shown=$SECONDS; echo "run.sh: compiling $line"; fi
  done
}

build() {
  if [ ! -e "$here/go.mod" ]; then
    [ "$1" -ef "$here/bin/lostreply" ] || { mkdir -p "${1%/*}" && cp "$here/bin/lostreply" "$1"; } ||
      fail "$here is neither a clone nor a whole archive: unpack it again"
    return
  fi
  command -v go >/dev/null || fail "Go is needed, and no go is in PATH: install it from https://go.dev/dl"
  local verbose=
  [ -e "$1" ] || { verbose=-v; echo "run.sh: building lostreply; the first time this takes minutes on a small machine" >&2; }
  # Two runs may build at once. With GOTMPDIR on the same file system, go build replaces the binary atomically.
  # The leading dot hides a killed build's leftovers from `go test ./...`.
  local temporary=${1%/*}/.lostreply-build
  # With less garbage collection, the compiler is a quarter faster.
  mkdir -p "$temporary" && GOGC=${GOGC:-400} GOTMPDIR=$temporary go -C "$here" build $verbose -buildvcs=false -o "$1" ./cmd/lostreply 2>&1 | sparse >&2 ||
    fail "lostreply does not build, see above; if a folder can't be written to, name another in LOSTREPLY_BIN"
}

project=/project again="LOSTREPLY_IMAGE=${LOSTREPLY_IMAGE:-} $self" options=(--env CI --env NO_COLOR)
for file in {,docker-}compose.y{a,}ml "$@"; do
  case $file in *compose*.yaml | *compose*.yml) [ ! -f "$file" ] || composed=yes ;; esac
done
if [ -n "${composed:-}" ] && [ -z "${LOSTREPLY_IMAGE:-}" ] && [ "$(uname)" != Linux ]; then
  LOSTREPLY_IMAGE=debian:bookworm-slim again=$self
fi

if [ -n "${LOSTREPLY_IMAGE:-}" ]; then
  engine=$(command -v docker || command -v podman) || fail "a container needs docker or podman, and neither is in PATH"
  context=$here/bin/container
  GOOS=linux CGO_ENABLED=0 build "$context/bin/lostreply"
  image=lostreply:$(printf %s "$LOSTREPLY_IMAGE" | tr -c 'A-Za-z0-9_.' -)
  "$engine" image inspect "$image" >/dev/null 2>&1 || echo "run.sh: adding PostgreSQL and Redis to $LOSTREPLY_IMAGE" >&2
  "$engine" build --quiet --tag "$image" --build-arg "BASE=$LOSTREPLY_IMAGE" --file "$here/Dockerfile" "$context" >/dev/null ||
    fail "the image does not build, see above; LOSTREPLY_IMAGE must name an image of Debian or Ubuntu, such as node:26"
  if [ -n "${composed:-}" ]; then # lostreply gets the images from the engine. Built ones are named after the folder.
    socket=$("$engine" info --format '{{.Host.RemoteSocket.Path}}' 2>/dev/null) || socket=/var/run/docker.sock # only podman tells
    [ "$(uname)" = Linux ] && [ ! -S "${socket#unix://}" ] || options+=(--volume "${socket#unix://}:/var/run/docker.sock")
    project=/project/${PWD##*/}
  fi
  terminal=false
  [ -t 0 ] && [ -t 1 ] && terminal=true
  # Git for Windows would rewrite each argument that looks like a path.
  MSYS_NO_PATHCONV=1 exec "$engine" run --rm --privileged --interactive=$terminal --tty=$terminal \
    --volume "$(pwd -W 2>/dev/null || pwd):$project" --workdir "$project" --volume lostreply-cache:/cache "${options[@]}" \
    --env "LOSTREPLY_COMMAND=$again" --entrypoint lostreply "$image" "${@:-run}"
fi

if [ "$(uname)" != Linux ]; then
  again=$self
  for word; do
    case $word in '' | *[!A-Za-z0-9_./=:-]*) word=\'$(printf %s "$word" | sed "s/'/'\\\\''/g")\' ;; esac
    again="$again $word"
  done
  fail "lostreply needs Linux, so it must run in a container. Name an image that has your worker's language:
  LOSTREPLY_IMAGE=node:26 $again"
fi
binary=${LOSTREPLY_BIN:-$here/bin/lostreply}
case $binary in /*) ;; *) binary=$PWD/$binary ;; esac
build "$binary"
LOSTREPLY_COMMAND=$self exec "$binary" "$@"
