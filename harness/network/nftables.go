package network

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"syscall"

	"github.com/google/nftables"
	"github.com/google/nftables/binaryutil"
	"github.com/google/nftables/expr"
	"github.com/jsimonetti/rtnetlink/v2"
	"golang.org/x/sys/unix"
)

// tproxyPort is the port on which all connections arrive. Programs can't listen there. No known program uses it, and
// the kernel never assigns it (ip_local_port_range).
const tproxyPort = 65535

// makeNetwork moves the thread to a new network namespace. There, every address is the machine's own, and every
// connection arrives at one socket, which still knows the address that the program wanted. It returns the namespace,
// that socket, and the name server's socket. If singleUse is true, the network can't be reused for another program.
func makeNetwork(localPorts []uint16) (files []*os.File, singleUse bool, err error) {
	if err := unix.Unshare(unix.CLONE_NEWNET); err != nil {
		return nil, false, os.NewSyscallError("unshare", err)
	}
	// The next program in this network must find every port free. So no port waits for late packets (TIME-WAIT, RFC 9293,
	// section 3.6.1): a loopback has none. And programs may listen on every port, such as 80, as in Docker. In a
	// container, these settings can be read-only.
	for _, setting := range []string{"tcp_max_tw_buckets", "ip_unprivileged_port_start"} {
		err := os.WriteFile("/proc/sys/net/ipv4/"+setting, []byte("0"), 0)
		if singleUse = errors.Is(err, unix.EROFS); err != nil && !singleUse {
			return nil, false, err
		}
	}
	if err := makeAllLocal(); err != nil {
		return nil, false, fmt.Errorf("make every address local: %w", err)
	}
	if err := makeRules(localPorts); err != nil {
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
			closeAll(files)
			return nil, false, err
		}
		files = append(files, socket)
	}
	return files, singleUse, nil
}

// makeAllLocal starts the loopback interface, and makes every address local.
func makeAllLocal() error {
	conn, err := rtnetlink.Dial(nil)
	if err != nil {
		return err
	}
	defer conn.Close()
	const loopback = 1 // its index, in every network
	if err := conn.Link.Set(linkUp(loopback)); err != nil {
		return err
	}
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

// listenForDNS opens the name server's socket. It gets every DNS query, whichever name server the program asks. Each
// carries that server's address, from which the reply must be sent.
func listenForDNS() (*os.File, error) {
	config := net.ListenConfig{Control: withOption(unix.SOL_IPV6, unix.IPV6_RECVPKTINFO, 1)}
	conn, err := config.ListenPacket(context.Background(), "udp", ":53")
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	return conn.(*net.UDPConn).File()
}

// bypassMark marks the packets of lostreply's own connections to the program's servers. The rules must not redirect
// them.
const bypassMark = 1

// dynsetDelete is the kernel's NFT_DYNSET_OP_DELETE.
const dynsetDelete = 2

func rulesTable() *nftables.Table {
	return &nftables.Table{Family: nftables.TableFamilyINet, Name: "lostreply"}
}

// redirectedSet has the localhost ports that lead to lostreply. It has a fixed ID, as the library would take one from a
// variable that is not safe for several threads.
func redirectedSet() *nftables.Set {
	return &nftables.Set{Table: rulesTable(), Name: "led", ID: 1, KeyType: nftables.TypeInetService}
}

// refusedSet has the localhost ports on which nobody listened when the program tried to connect.
func refusedSet() *nftables.Set {
	return &nftables.Set{Table: rulesTable(), Name: "refused", ID: 2, KeyType: nftables.TypeInetService,
		Dynamic: true, Size: 1 << 16}
}

// makeRules redirects every new connection to tproxyPort. On localhost, it does so only for the ports of redirectedSet,
// and only if the program does not listen there itself. Other localhost ports are refused, and added to refusedSet. As
// nft writes it:
//
//	chain arriving {
//	    type filter hook prerouting priority mangle
//	    meta mark 1 accept
//	    tcp flags & (syn | ack) != syn accept
//	    ip daddr 127.0.0.0/8 jump localhost
//	    ip daddr 198.18.0.1 jump localhost
//	    ip6 daddr ::1 jump localhost
//	    meta l4proto tcp tproxy to :65535 accept
//	}
//	chain localhost {
//	    socket transparent 0 delete @refused { tcp dport } accept
//	    tcp dport @led delete @refused { tcp dport } return
//	    add @refused { tcp dport } accept
//	}
func makeRules(localPorts []uint16) error {
	conn, err := nftables.New()
	if err != nil {
		return err
	}
	rules := conn.AddTable(rulesTable())
	redirected, refused := redirectedSet(), refusedSet()
	if err := conn.AddSet(redirected, elements(localPorts)); err != nil {
		return err
	}
	if err := conn.AddSet(refused, nil); err != nil {
		return err
	}
	arriving := conn.AddChain(&nftables.Chain{
		Name: "arriving", Table: rules, Type: nftables.ChainTypeFilter,
		Hooknum: nftables.ChainHookPrerouting, Priority: nftables.ChainPriorityMangle,
	})
	local := conn.AddChain(&nftables.Chain{Name: "localhost", Table: rules})
	rule := func(chain *nftables.Chain, parts ...[]expr.Any) {
		var all []expr.Any
		for _, part := range parts {
			all = append(all, part...)
		}
		conn.AddRule(&nftables.Rule{Table: rules, Chain: chain, Exprs: all})
	}
	accept := []expr.Any{&expr.Verdict{Kind: expr.VerdictAccept}}
	jump := []expr.Any{&expr.Verdict{Kind: expr.VerdictJump, Chain: local.Name}}
	port := []expr.Any{&expr.Payload{DestRegister: 1, Base: expr.PayloadBaseTransportHeader, Offset: 2, Len: 2}}

	rule(arriving, []expr.Any{&expr.Meta{Key: expr.MetaKeyMARK, Register: 1},
		&expr.Cmp{Op: expr.CmpOpEq, Register: 1, Data: binaryutil.NativeEndian.PutUint32(bypassMark)}}, accept)
	rule(arriving, []expr.Any{&expr.Meta{Key: expr.MetaKeyL4PROTO, Register: 1},
		&expr.Cmp{Op: expr.CmpOpNeq, Register: 1, Data: []byte{unix.IPPROTO_TCP}}}, accept)
	const flags, syn, synAck = 13, 0x02, 0x12 // RFC 9293, section 3.1
	rule(arriving, []expr.Any{
		&expr.Payload{DestRegister: 1, Base: expr.PayloadBaseTransportHeader, Offset: flags, Len: 1},
		&expr.Bitwise{SourceRegister: 1, DestRegister: 1, Len: 1, Mask: []byte{synAck}, Xor: []byte{0}},
		&expr.Cmp{Op: expr.CmpOpNeq, Register: 1, Data: []byte{syn}}}, accept)
	rule(arriving, family(unix.NFPROTO_IPV4), []expr.Any{
		&expr.Payload{DestRegister: 1, Base: expr.PayloadBaseNetworkHeader, Offset: 16, Len: 1},
		&expr.Cmp{Op: expr.CmpOpEq, Register: 1, Data: []byte{127}}}, jump)
	rule(arriving, family(unix.NFPROTO_IPV4), []expr.Any{
		&expr.Payload{DestRegister: 1, Base: expr.PayloadBaseNetworkHeader, Offset: 16, Len: 4},
		&expr.Cmp{Op: expr.CmpOpEq, Register: 1, Data: hostAddress[:]}}, jump)
	rule(arriving, family(unix.NFPROTO_IPV6), []expr.Any{
		&expr.Payload{DestRegister: 1, Base: expr.PayloadBaseNetworkHeader, Offset: 24, Len: 16},
		&expr.Cmp{Op: expr.CmpOpEq, Register: 1, Data: net.IPv6loopback}}, jump)
	rule(arriving, []expr.Any{
		&expr.Immediate{Register: 1, Data: binaryutil.BigEndian.PutUint16(tproxyPort)},
		&expr.TProxy{Family: byte(nftables.TableFamilyUnspecified),
			TableFamily: byte(nftables.TableFamilyINet), RegPort: 1}}, accept)

	updateRefused := func(operation uint32) []expr.Any {
		return append(port, &expr.Dynset{SrcRegKey: 1, SetName: refused.Name, SetID: refused.ID, Operation: operation})
	}
	rule(local, []expr.Any{&expr.Socket{Key: expr.SocketKeyTransparent, Register: 1},
		&expr.Cmp{Op: expr.CmpOpEq, Register: 1, Data: []byte{0}}}, updateRefused(dynsetDelete), accept)
	rule(local, port, []expr.Any{&expr.Lookup{SourceRegister: 1, SetName: redirected.Name, SetID: redirected.ID}},
		updateRefused(dynsetDelete), []expr.Any{&expr.Verdict{Kind: expr.VerdictReturn}})
	rule(local, updateRefused(unix.NFT_DYNSET_OP_ADD), accept)
	return conn.Flush()
}

func family(protocol byte) []expr.Any {
	return []expr.Any{&expr.Meta{Key: expr.MetaKeyNFPROTO, Register: 1},
		&expr.Cmp{Op: expr.CmpOpEq, Register: 1, Data: []byte{protocol}}}
}

func elements(ports []uint16) []nftables.SetElement {
	var all []nftables.SetElement
	for _, port := range ports {
		all = append(all, nftables.SetElement{Key: binaryutil.BigEndian.PutUint16(port)})
	}
	return all
}

// setRedirectedPorts sets which localhost ports lead to lostreply, in the thread's network.
func setRedirectedPorts(ports []uint16) error {
	conn, err := nftables.New()
	if err != nil {
		return err
	}
	conn.FlushSet(redirectedSet())
	if err := conn.SetAddElements(redirectedSet(), elements(ports)); err != nil {
		return err
	}
	return conn.Flush()
}

// refusedPorts returns the ports in refusedSet, and empties it.
func refusedPorts() ([]uint16, error) {
	conn, err := nftables.New()
	if err != nil {
		return nil, err
	}
	refused, err := conn.GetSetElements(refusedSet())
	if err != nil {
		return nil, err
	}
	if len(refused) == 0 {
		return nil, nil
	}
	conn.FlushSet(refusedSet())
	var ports []uint16
	for _, element := range refused {
		ports = append(ports, binaryutil.BigEndian.Uint16(element.Key))
	}
	return ports, conn.Flush()
}
