package network

import "syscall"

// spawnerRequest is a request to the spawner. The files that it needs are sent with it.
type spawnerRequest struct {
	Op     string // one of the constants below
	Covers []Cover
	Ports  []uint16 // the localhost ports to redirect
	Dial   string   // host:port
	Start  program
}

// What the spawner can do: the request's fields and files -> the response's fields and files.
const (
	opMounts  = "mounts"  // Covers -> a mount namespace
	opNetwork = "network" // Ports -> SingleUse, a network namespace, a socket for TCP, a socket for DNS
	opPorts   = "ports"   // Ports, a network namespace -> nothing
	opRefused = "refused" // a network namespace -> Ports
	opDial    = "dial"    // Dial, a network namespace -> a connection
	opStart   = "start"   // Start, a network and a mount namespace, three streams -> PID, the file of interceptListen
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
	// InterceptListen asks for the ports on which the program listens: see interceptListen.
	InterceptListen bool
	// Contained makes the program the first process of a PID namespace: see pid_namespaces(7).
	Contained bool
}
