package database

import (
	"fmt"

	"golang.org/x/sys/unix"
)

// removeSharedMemory removes the System V shared memory of a killed server. A server that was stopped has
// removed it, and its pid file.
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
		return nil // another program has this id now
	}
	if _, err := unix.SysvShmCtl(server.segment, unix.IPC_RMID, nil); err != nil {
		return fmt.Errorf("remove the shared memory segment %d of a killed server: %w", server.segment, err)
	}
	return nil
}
