//go:build long

package testinput

// Long is true under `go test -tags long`, as in .ci/long. That adds the slow tests, and more rounds to others.
const Long = true
