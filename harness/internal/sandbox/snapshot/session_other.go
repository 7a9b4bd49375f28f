//go:build !amd64

package snapshot

import (
	"errors"
	"os"
)

// Follow fails on this architecture.
func Follow(Config, Tracer, *os.File) (Follower, error) {
	return nil, errors.New("only x86-64 can restore a process")
}
