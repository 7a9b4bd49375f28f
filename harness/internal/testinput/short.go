//go:build !long

package testinput

// Long is false without the build tag of that name: see long.go.
const Long = false
