package cluster

import (
	"fmt"

	"golang.org/x/sys/unix"
)

// removeSharedMemory removes the System V shared memory of a killed server. After a clean stop there is nothing to do:
// the server has removed both its shared memory and its pid file.
func removeSharedMemory(dataDir string) error {
	server, err := readPidFile(dataDir)
	if err != nil {
		return nil
	}
	var segment unix.SysvShmDesc
	if _, err := unix.SysvShmCtl(server.segment, unix.IPC_STAT, &segment); err != nil {
		return nil // it is gone
	}
	if int(segment.Cpid) != server.pid || segment.Nattch != 0 {
		return nil // another program has this id now, or a process still uses the memory
	}
	if _, err := unix.SysvShmCtl(server.segment, unix.IPC_RMID, nil); err != nil {
		return fmt.Errorf("remove the shared memory segment %d of a killed server: %w", server.segment, err)
	}
	return nil
}
