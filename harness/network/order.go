package network

import "syscall"

// order is a request to the spawner. The files that it needs are sent with it.
type order struct {
	Do     string   // one of the constants below
	Covers []Cover  // doView
	Ports  []uint16 // doNetwork, doPorts
	Dial   string   // doDial
	Start  program  // doStart
}

// What the spawner can do, with the files that it gets -> the files that it returns.
const (
	doView    = "view"    // mounts -> a mount namespace
	doNetwork = "network" // localhost ports -> a network namespace, a socket for TCP, one for names
	doPorts   = "ports"   // a network namespace, ports -> nothing
	doRefused = "refused" // a network namespace -> ports
	doDial    = "dial"    // a network namespace, an address -> a connection
	doStart   = "start"   // network, mounts, three streams -> a process, and where it asks to listen
)

// result is the spawner's reply to an order.
type result struct {
	PID       int
	SingleUse bool // the network can't be reused for another program
	Ports     []uint16
	Errno     syscall.Errno // 0 if the problem is not a failed system call
	Problem   string
}

// program is a program to start in a private network.
type program struct {
	Path string // absolute, or relative to Dir
	Args []string
	Dir  string
	Env  []string
	// Listens asks for the ports on which the program listens: see announceListen.
	Listens bool
	// Contained makes the program the first process of a PID namespace: see pid_namespaces(7).
	Contained bool
}

// Cover hides a file or folder from programs, or replaces it.
type Cover struct {
	Target string // the path that programs use
	With   string // the file that they find there; nothing if it is empty
}
