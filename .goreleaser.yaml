# `goreleaser release` builds the release of a tag into out/release. `.ci/long release` tests it.
version: 2
project_name: lostreply
dist: out/release
snapshot: {version_template: 0.0.0} # npm and Python disagree on how to write anything but three numbers
builds:
  - main: ./cmd/lostreply
    binary: bin/lostreply # where a clone has it too
    env: [CGO_ENABLED=0]
    goos: [linux]
    goarch: [amd64, arm64]
    flags: [-trimpath]
    ldflags: ["-s -w -X lostreply/harness/cli.version={{ .Version }}"]
    mod_timestamp: "{{ .CommitTimestamp }}"
    hooks:
      post: go run ./cmd/packages {{ .Version }} {{ .Arch }} {{ .Path }} out/release
archives:
  - wrap_in_directory: lostreply
    files: [LICENSE, "*.md", run.sh, Dockerfile, docs]
nfpms:
  - formats: [deb, rpm]
    description: "Deterministic fault injection: finds work that is lost or duplicated after a crash or a lost reply"
    maintainer: The lostreply authors
    license: Apache-2.0
    bindir: /usr # the binary's name has the rest
    suggests: [postgresql, mariadb-server, rabbitmq-server]
    contents:
      - {src: LICENSE, dst: /usr/share/doc/lostreply/copyright}
      - {src: docs, dst: /usr/share/doc/lostreply/docs, type: tree}
dockers:
  - image_templates: ["lostreply:{{ .Version }}"]
    skip_push: true
checksum:
  name_template: checksums.txt
  extra_files: [glob: out/release/*.whl]
changelog: {disable: true} # CHANGELOG.md is written by hand
release: {disable: true} # nothing is published
