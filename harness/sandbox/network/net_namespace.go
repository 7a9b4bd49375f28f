package network

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"syscall"

	"github.com/jsimonetti/rtnetlink/v2"
	"golang.org/x/sys/unix"

	"lostreply/harness/sandbox/spawner"
)

// tproxyPort is the port on which all connections arrive. Programs can't listen there. No known program uses it, and
// the kernel never assigns it (ip_local_port_range).
const tproxyPort = 65535

// Requests returns one request of each type that this package sends to the spawner.
func Requests() []spawner.Request {
	return []spawner.Request{&makeNamespace{}, &setPorts{}, &takeRefused{}, &dial{}}
}

// makeNamespace is the request for makeNetwork. All other requests bring the namespace that it has returned.
type makeNamespace struct {
	Ports     []uint16
	SingleUse bool // the result
}

func (r *makeNamespace) Execute([]*os.File) (files []*os.File, err error) {
	files, r.SingleUse, err = makeNetwork(r.Ports)
	return files, err
}

// setPorts is the request for setRedirectedPorts.
type setPorts struct{ Ports []uint16 }

func (r *setPorts) Execute(namespace []*os.File) ([]*os.File, error) {
	if err := spawner.Enter(namespace...); err != nil {
		return nil, err
	}
	return nil, setRedirectedPorts(r.Ports)
}

// takeRefused is the request for refusedPorts.
type takeRefused struct{ Ports []uint16 }

func (r *takeRefused) Execute(namespace []*os.File) (_ []*os.File, err error) {
	if err = spawner.Enter(namespace...); err == nil {
		r.Ports, err = refusedPorts()
	}
	return nil, err
}

// dial connects to a server in a network. The host must be an IP address. Go would look up a name on another thread,
// which is not in this network.
type dial struct{ Address string }

func (r *dial) Execute(namespace []*os.File) ([]*os.File, error) {
	if err := spawner.Enter(namespace...); err != nil {
		return nil, err
	}
	dialer := net.Dialer{Control: withOption(unix.SOL_SOCKET, unix.SO_MARK, bypassMark)}
	conn, err := dialer.DialContext(context.Background(), "tcp", r.Address)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	file, err := conn.(*net.TCPConn).File()
	return []*os.File{file}, err
}

// Isolate moves the thread to a new network namespace that has only localhost.
func Isolate() error {
	if err := unix.Unshare(unix.CLONE_NEWNET); err != nil {
		return os.NewSyscallError("unshare", err)
	}
	conn, err := rtnetlink.Dial(nil)
	if err != nil {
		return err
	}
	defer conn.Close()
	return conn.Link.Set(linkUp(loopback))
}

// loopback is the index of the loopback interface, in every network.
const loopback = 1

// makeNetwork moves the thread to a new network namespace. There, every address is local, and every connection arrives
// at one socket. Each connection still shows the address that the program dialled. The returned files are the
// namespace, that socket, and the name server's socket. If singleUse is true, the network can't be reused for another
// program.
func makeNetwork(redirectedPorts []uint16) (files []*os.File, singleUse bool, err error) {
	if err := Isolate(); err != nil {
		return nil, false, err
	}
	// The first setting turns off TIME-WAIT (RFC 9293, section 3.6.1), so that the next program in this network finds
	// every port free. The second lets programs listen on low ports such as 80, as in Docker. In a container, these
	// settings can be read-only. Then ports may stay in use after a program's end, so the network is not reused.
	for _, setting := range []string{"tcp_max_tw_buckets", "ip_unprivileged_port_start"} {
		err := os.WriteFile("/proc/sys/net/ipv4/"+setting, []byte("0"), 0)
		if singleUse = errors.Is(err, unix.EROFS); err != nil && !singleUse {
			return nil, false, err
		}
	}
	if err := makeAllLocal(); err != nil {
		return nil, false, fmt.Errorf("make every address local: %w", err)
	}
	if err := makeRules(redirectedPorts); err != nil {
		return nil, false, fmt.Errorf("set its rules, which needs `sudo modprobe -a nft_tproxy nft_socket`: %w", err)
	}
	network, err := os.Open("/proc/thread-self/ns/net")
	if err != nil {
		return nil, false, err
	}
	files = append(files, network)
	for _, listen := range []func() (*os.File, error){listenForAll, listenForDNS} {
		socket, err := listen()
		if err != nil {
			spawner.CloseAll(files)
			return nil, false, err
		}
		files = append(files, socket)
	}
	return files, singleUse, nil
}

// makeAllLocal makes every address local.
func makeAllLocal() error {
	conn, err := rtnetlink.Dial(nil)
	if err != nil {
		return err
	}
	defer conn.Close()
	for family, from := range map[uint8]net.IP{
		unix.AF_INET: net.IPv4(127, 0, 0, 1).To4(), unix.AF_INET6: net.IPv6loopback,
	} {
		err := conn.Route.Add(&rtnetlink.RouteMessage{
			Family: family, Table: unix.RT_TABLE_LOCAL, Type: unix.RTN_LOCAL,
			Protocol: unix.RTPROT_BOOT, Scope: unix.RT_SCOPE_HOST,
			Attributes: rtnetlink.RouteAttributes{OutIface: loopback, Src: from},
		})
		if err != nil {
			return err
		}
	}
	return addInterface(conn)
}

func linkUp(link uint32) *rtnetlink.LinkMessage {
	return &rtnetlink.LinkMessage{Index: link, Flags: unix.IFF_UP, Change: unix.IFF_UP}
}

// addInterface adds a network card that leads nowhere. Some programs believe that a machine without one is offline.
func addInterface(conn *rtnetlink.Conn) error {
	const name = "eth0"
	err := conn.Link.New(&rtnetlink.LinkMessage{Attributes: &rtnetlink.LinkAttributes{
		Name: name, Info: &rtnetlink.LinkInfo{Kind: "veth"}}}) // a pair, so that each end counts as connected
	if errors.Is(err, unix.EOPNOTSUPP) {
		return nil // this kernel has no such cards: most programs don't mind
	}
	if err != nil {
		return err
	}
	links, err := net.Interfaces()
	for _, link := range links {
		if err == nil {
			err = conn.Link.Set(linkUp(uint32(link.Index)))
		}
		if err == nil && link.Name == name {
			err = conn.Address.New(&rtnetlink.AddressMessage{
				Family: unix.AF_INET, PrefixLength: 32, Index: uint32(link.Index),
				Attributes: &rtnetlink.AddressAttributes{Address: hostAddress[:], Local: hostAddress[:]}})
		}
	}
	return err
}

// listenForAll opens the socket at which all connections arrive.
func listenForAll() (*os.File, error) {
	transparent := net.ListenConfig{Control: withOption(unix.SOL_IP, unix.IP_TRANSPARENT, 1)}
	listener, err := transparent.Listen(context.Background(), "tcp", fmt.Sprintf(":%d", tproxyPort))
	if err != nil {
		return nil, err
	}
	defer listener.Close()
	return listener.(*net.TCPListener).File()
}

// withOption sets an option of a socket before it is used.
func withOption(level, name, value int) func(network, address string, raw syscall.RawConn) error {
	return func(_, _ string, raw syscall.RawConn) error {
		var optionErr error
		err := raw.Control(func(fd uintptr) {
			optionErr = unix.SetsockoptInt(int(fd), level, name, value)
		})
		return errors.Join(optionErr, err)
	}
}

// listenForDNS opens the name server's socket. It gets every DNS query, whichever name server the program asks. The
// reply must come from the address that the program asked. IPV6_RECVPKTINFO makes each query show that address.
func listenForDNS() (*os.File, error) {
	config := net.ListenConfig{Control: withOption(unix.SOL_IPV6, unix.IPV6_RECVPKTINFO, 1)}
	conn, err := config.ListenPacket(context.Background(), "udp", ":53")
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	return conn.(*net.UDPConn).File()
}
