// Package harness runs scenarios as the tests of a Go module: see [Main] and [Run].
package harness
