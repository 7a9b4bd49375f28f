package network

import "syscall"

// spawnerRequest is a request to the spawner. The files that it needs are sent with it.
type spawnerRequest struct {
	Op     string   // one of the constants below
	Covers []Cover  // opMounts
	Ports  []uint16 // opNetwork, opPorts
	Dial   string   // opDial
	Start  program  // opStart
}

// What the spawner can do, with the files that it gets -> the files that it returns.
const (
	opMounts  = "view"    // mounts -> a mount namespace
	opNetwork = "network" // localhost ports -> a network namespace, a socket for TCP, one for DNS
	opPorts   = "ports"   // a network namespace, ports -> nothing
	opRefused = "refused" // a network namespace -> ports
	opDial    = "dial"    // a network namespace, an address -> a connection
	opStart   = "start"   // network, mounts, three streams -> a process, and a file that reports its listen(2) calls
)

// spawnerResponse is the spawner's reply to a request.
type spawnerResponse struct {
	PID       int
	SingleUse bool // the network can't be reused for another program
	Ports     []uint16
	Errno     syscall.Errno // 0 if the error is not a failed system call
	Error     string
}

// program is a program to start in a private network.
type program struct {
	Path string // absolute, or relative to Dir
	Args []string
	Dir  string
	Env  []string
	// Listens asks for the ports on which the program listens: see interceptListen.
	Listens bool
	// Contained makes the program the first process of a PID namespace: see pid_namespaces(7).
	Contained bool
}

// Cover hides a file or folder from programs, or replaces it.
type Cover struct {
	Target string // the path that programs use
	With   string // the file that they find there; nothing if it is empty
}
