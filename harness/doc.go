// Package harness runs scenarios and saved tests as the tests of a Go module: see [Main] and [Run].
package harness
