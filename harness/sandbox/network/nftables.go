package network

import (
	"net"
	"slices"

	"github.com/google/nftables"
	"github.com/google/nftables/binaryutil"
	"github.com/google/nftables/expr"
	"golang.org/x/sys/unix"
)

// bypassMark marks the packets of lostreply's own connections to the program's servers. The rules must not redirect
// them.
const bypassMark = 1

// dynsetDelete is the kernel's NFT_DYNSET_OP_DELETE.
const dynsetDelete = 2

func rulesTable() *nftables.Table {
	return &nftables.Table{Family: nftables.TableFamilyINet, Name: "lostreply"}
}

// redirectedSet has the localhost ports that lead to lostreply. The sets have fixed IDs, because the library's counter
// for IDs is not thread-safe.
func redirectedSet() *nftables.Set {
	return &nftables.Set{Table: rulesTable(), Name: "redirected", ID: 1, KeyType: nftables.TypeInetService}
}

// refusedSet has the localhost ports on which nobody listened when the program tried to connect.
func refusedSet() *nftables.Set {
	return &nftables.Set{Table: rulesTable(), Name: "refused", ID: 2, KeyType: nftables.TypeInetService,
		Dynamic: true, Size: 1 << 16}
}

// makeRules redirects every new connection to tproxyPort. On localhost, it does so only for the ports of redirectedSet,
// and only if the program does not listen there itself. Other localhost ports are refused, and added to refusedSet.
// Only lostreply's own socket is transparent, so `socket transparent 0` means that the program listens. In the syntax
// of nft(8):
//
//	chain arriving {
//	    type filter hook prerouting priority mangle
//	    meta mark 1 accept
//	    meta l4proto != tcp accept
//	    tcp flags & (syn | ack) != syn accept
//	    ip daddr 127.0.0.0/8 jump localhost
//	    ip daddr 198.18.0.1 jump localhost
//	    ip6 daddr ::1 jump localhost
//	    tproxy to :65535 accept
//	}
//	chain localhost {
//	    socket transparent 0 delete @refused { tcp dport } accept
//	    tcp dport @redirected delete @refused { tcp dport } return
//	    add @refused { tcp dport } accept
//	}
func makeRules(redirectedPorts []uint16) error {
	conn, err := nftables.New()
	if err != nil {
		return err
	}
	rules := conn.AddTable(rulesTable())
	redirected, refused := redirectedSet(), refusedSet()
	if err := conn.AddSet(redirected, elements(redirectedPorts)); err != nil {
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
		conn.AddRule(&nftables.Rule{Table: rules, Chain: chain, Exprs: slices.Concat(parts...)})
	}
	accept := []expr.Any{&expr.Verdict{Kind: expr.VerdictAccept}}
	jump := []expr.Any{&expr.Verdict{Kind: expr.VerdictJump, Chain: local.Name}}
	back := []expr.Any{&expr.Verdict{Kind: expr.VerdictReturn}}

	const synBit, ackBit = 0x02, 0x10 // RFC 9293, section 3.1
	flags := append(header(expr.PayloadBaseTransportHeader, 13, 1),
		&expr.Bitwise{SourceRegister: 1, DestRegister: 1, Len: 1, Mask: []byte{synBit | ackBit}, Xor: []byte{0}})
	rule(arriving, meta(expr.MetaKeyMARK), is(binaryutil.NativeEndian.PutUint32(bypassMark)...), accept)
	rule(arriving, meta(expr.MetaKeyL4PROTO), isNot(unix.IPPROTO_TCP), accept)
	rule(arriving, flags, isNot(synBit), accept)
	rule(arriving, addressedTo(unix.NFPROTO_IPV4, []byte{127}), jump)
	rule(arriving, addressedTo(unix.NFPROTO_IPV4, hostAddress[:]), jump)
	rule(arriving, addressedTo(unix.NFPROTO_IPV6, net.IPv6loopback), jump)
	rule(arriving, []expr.Any{
		&expr.Immediate{Register: 1, Data: binaryutil.BigEndian.PutUint16(tproxyPort)},
		&expr.TProxy{Family: byte(nftables.TableFamilyUnspecified),
			TableFamily: byte(nftables.TableFamilyINet), RegPort: 1}}, accept)

	port := header(expr.PayloadBaseTransportHeader, 2, 2) // the destination port
	transparent := []expr.Any{&expr.Socket{Key: expr.SocketKeyTransparent, Register: 1}}
	isRedirected := []expr.Any{&expr.Lookup{SourceRegister: 1, SetName: redirected.Name, SetID: redirected.ID}}
	updateRefused := func(operation uint32) []expr.Any {
		return append(port, &expr.Dynset{SrcRegKey: 1, SetName: refused.Name, SetID: refused.ID, Operation: operation})
	}
	rule(local, transparent, is(0), updateRefused(dynsetDelete), accept) // the program listens there
	rule(local, port, isRedirected, updateRefused(dynsetDelete), back)
	rule(local, updateRefused(unix.NFT_DYNSET_OP_ADD), accept)
	return conn.Flush()
}

// These functions make the parts of a rule. meta and header load a value into register 1, and is and isNot compare it.

func meta(key expr.MetaKey) []expr.Any { return []expr.Any{&expr.Meta{Key: key, Register: 1}} }

func header(base expr.PayloadBase, offset, length uint32) []expr.Any {
	return []expr.Any{&expr.Payload{DestRegister: 1, Base: base, Offset: offset, Len: length}}
}

func is(value ...byte) []expr.Any {
	return []expr.Any{&expr.Cmp{Op: expr.CmpOpEq, Register: 1, Data: value}}
}

func isNot(value ...byte) []expr.Any {
	return []expr.Any{&expr.Cmp{Op: expr.CmpOpNeq, Register: 1, Data: value}}
}

// addressedTo matches packets whose destination address begins with prefix.
func addressedTo(family byte, prefix []byte) []expr.Any {
	offset := map[byte]uint32{unix.NFPROTO_IPV4: 16, unix.NFPROTO_IPV6: 24}[family]
	return slices.Concat(meta(expr.MetaKeyNFPROTO), is(family),
		header(expr.PayloadBaseNetworkHeader, offset, uint32(len(prefix))), is(prefix...))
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
	if err != nil || len(refused) == 0 {
		return nil, err
	}
	conn.FlushSet(refusedSet())
	var ports []uint16
	for _, element := range refused {
		ports = append(ports, binaryutil.BigEndian.Uint16(element.Key))
	}
	return ports, conn.Flush()
}
