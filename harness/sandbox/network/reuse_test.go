package network

import (
	"syscall"
	"testing"
)

// Networks are reused. Private.Has finds a worker's leftover processes for killing, so it must not match the next
// worker.
func TestTheNextWorkerIsNotInThePreviousNetwork(t *testing.T) {
	maker := openMaker(t)
	before, err := maker.Network(nil, replyWithAddress)
	if err != nil {
		t.Fatal(err)
	}
	before.Close()
	after, err := maker.Network(nil, replyWithAddress)
	if err != nil {
		t.Fatal(err)
	}
	defer after.Close()
	if after.namespace != before.namespace {
		t.Fatal("the network is not used again: this test shows nothing")
	}
	pid, err := after.ForkExec("/usr/bin/tail", []string{"tail", "-f", "/dev/null"},
		&syscall.ProcAttr{Dir: "/", Files: []uintptr{0, 1, 2}})
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		_ = syscall.Kill(pid, syscall.SIGKILL)
		_, _ = syscall.Wait4(pid, nil, 0, nil)
	}()
	if !after.Has(pid) {
		t.Error("the worker is not in its own network")
	}
	if before.Has(pid) {
		t.Error("the previous network has the next worker, so that would be killed")
	}
}
