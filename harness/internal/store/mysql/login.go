package mysql

import (
	"bytes"
	"crypto/sha1"
	"crypto/subtle"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"sync/atomic"

	"lostreply/harness/internal/store"
	"lostreply/harness/network"
)

// Capability flags: https://mariadb.com/kb/en/connection.
const (
	withDatabase   = 1 << 3
	withCompress   = 1<<5 | 1<<26 // zlib and zstd
	withProtocol41 = 1 << 9
	withTLS        = 1 << 11
	withSizedAuth  = 1 << 15
	withPlugin     = 1 << 19
	withAttributes = 1 << 20
	withLongAuth   = 1 << 21
	withoutEOF     = 1 << 24
	// notOffered only change how replies look. Every client can do without them.
	notOffered = withCompress | withoutEOF | 1<<25 | 1<<27
)

const (
	headerSize   = 4
	maxBody      = 1<<24 - 1 // the next packet continues one of this size
	maxLogin     = 1 << 20
	nativePlugin = "mysql_native_password"
)

// packet prefixes body with a MySQL packet header, which contains the length and the sequence number.
func packet(number byte, body []byte) []byte {
	return append([]byte{byte(len(body)), byte(len(body) >> 8), byte(len(body) >> 16), number}, body...)
}

// readPacket reads no more than one packet, so that TLS can begin after it.
func readPacket(from io.Reader) (number byte, body []byte, err error) {
	header := make([]byte, headerSize)
	if _, err := io.ReadFull(from, header); err != nil {
		return 0, nil, err
	}
	size := (&fields{rest: header}).uint(3)
	if size > maxLogin {
		return 0, nil, errors.New("malformed handshake packet")
	}
	body = make([]byte, size)
	_, err = io.ReadFull(from, body)
	return header[3], body, err
}

// sampleGreeting returns an initial handshake packet that offers every capability in the lower 24 bits.
func sampleGreeting() []byte {
	const (
		versions  = "\x0a8.0.36\x00" // of the protocol and of the server
		thread    = "\x01\x00\x00\x00"
		lowFlags  = "\xff\xff"
		state     = "\x21\x02\x00" // UTF-8 and autocommit
		highFlags = "\xff\x00"
	)
	scramble, moreScramble := "12345678\x00", "\x15"+strings.Repeat("\x00", 10)+"123456789012\x00"
	return packet(0, []byte(versions+thread+scramble+lowFlags+state+highFlags+moreScramble+nativePlugin+"\x00"))
}

// recognizeLogin reports whether a client sends a handshake response, or a request for TLS.
func recognizeLogin(peek func(int) []byte) bool {
	f := &fields{rest: peek(headerSize + 2)}
	size, number, flags := f.uint(3), f.uint(1), f.uint(2)
	return !f.broken && size <= maxLogin && number == 1 && flags&withProtocol41 != 0
}

// login performs the server side of the handshake with a worker, and then logs in to the real server. So any
// credentials are accepted, and TLS is terminated here.
type login struct {
	*listener
	worker, server net.Conn

	next     byte   // the number of the next packet for the worker
	thread   uint32 // the server's number for the connection
	scramble []byte
	offered  uint32
	name     string // of the database, if the worker asks for one
	serverID uint32 // see setServerID
}

func (in *login) send(body []byte) error {
	_, err := in.worker.Write(packet(in.next, body))
	return err
}

// receive reads a handshake packet from the worker. The virtual clock may advance while it waits.
func (in *login) receive() (*fields, error) {
	defer network.SocketOf(in.server).MarkIdle()()
	number, body, err := readPacket(in.worker)
	in.next = number + 1
	return &fields{rest: body}, err
}

func (in *login) run() error {
	if err := in.greet(); err != nil {
		return err
	}
	f, err := in.receive()
	if err == nil && len(f.rest) > 1 && f.rest[1]&(withTLS>>8) != 0 && in.offered&withTLS != 0 {
		in.worker = tls.Server(in.worker, in.tlsConfig())
		f, err = in.receive()
	}
	if err != nil {
		return err
	}
	flags := uint32(f.uint(4)) & in.offered
	settings := f.next(4 + 1) // the largest packet, and the character set
	f.next(23)
	f.terminated() // the user
	switch {
	case flags&withLongAuth != 0:
		f.sized()
	case flags&withSizedAuth != 0:
		f.next(int(f.uint(1)))
	default:
		f.terminated()
	}
	if flags&withDatabase != 0 {
		in.name = f.terminated()
	}
	if f.broken || flags&withProtocol41 == 0 {
		return errors.New("malformed handshake packet")
	}
	if err := in.checkPassword(); err != nil {
		return err
	}
	return in.logIn(flags, settings)
}

// tlsConfig returns a TLS configuration with a certificate for the host that the worker dialed, if known, because many
// MySQL clients send no SNI.
func (in *login) tlsConfig() *tls.Config {
	if routed, ok := in.worker.(*network.Connection); ok {
		return routed.StartTLS()
	}
	return &tls.Config{GetCertificate: in.client.Authority.Certificate}
}

// greet forwards the server's initial handshake packet to the worker, with the capability flags adjusted to what the
// proxy supports.
func (in *login) greet() error {
	_, greeting, err := readPacket(in.server)
	if err != nil {
		return err
	}
	f := &fields{rest: greeting}
	if f.uint(1) == errHeader {
		const tooManyConnections = 1040
		if f.uint(2) == tooManyConnections {
			in.client.Abort(store.TooManyConnections("MySQL"))
		}
		return errors.Join(errors.New("the server refuses the connection"), in.send(greeting))
	}
	f.terminated() // the version
	in.thread = uint32(f.uint(4))
	scramble, low := f.next(8 + 1)[:8], f.next(2)
	f.next(1 + 2)
	high := f.next(2)
	clear(f.next(1 + 10)[1:]) // MariaDB's own capabilities
	in.scramble = slices.Concat(scramble, f.next(12))
	if in.offered = binary.LittleEndian.Uint32(slices.Concat(low, high)) &^ notOffered; in.client.Authority != nil {
		in.offered |= withTLS
	}
	binary.LittleEndian.PutUint16(low, uint16(in.offered))
	binary.LittleEndian.PutUint16(high, uint16(in.offered>>16))
	return in.send(greeting)
}

// checkPassword asks for the password, if there is one: see store.Client.
func (in *login) checkPassword() error {
	if in.client.Password == "" {
		return nil
	}
	authSwitch := slices.Concat([]byte{eofHeader}, []byte(nativePlugin+"\x00"), in.scramble, []byte{0})
	if err := in.send(authSwitch); err != nil {
		return err
	}
	proof, err := in.receive()
	if err != nil {
		return err
	}
	once := sha1.Sum([]byte(in.client.Password))
	twice := sha1.Sum(once[:])
	wanted := sha1.Sum(slices.Concat(in.scramble, twice[:]))
	if subtle.XORBytes(wanted[:], wanted[:], once[:]); subtle.ConstantTimeCompare(proof.rest, wanted[:]) != 1 {
		return errors.Join(errors.New("the password is wrong"), in.send(errorBody(accessDenied, "")))
	}
	return nil
}

// logIn logs in at the server, and gives the worker the result.
func (in *login) logIn(flags uint32, settings []byte) (err error) {
	if in.name != "" {
		if in.name, err = in.database.resolve(in.ctx, in.name); err != nil {
			return err
		}
	}
	flags = flags&^(withTLS|withAttributes) | withDatabase | withPlugin | withSizedAuth
	body := slices.Concat(binary.LittleEndian.AppendUint32(nil, flags), settings, make([]byte, 23),
		[]byte(administrator+"\x00\x00"+in.name+"\x00"+nativePlugin+"\x00"))
	if _, err := in.server.Write(packet(1, body)); err != nil {
		return err
	}
	_, result, err := readPacket(in.server)
	if err != nil {
		return err
	}
	if !bytes.HasPrefix(result, []byte{okHeader}) {
		return errors.Join(errors.New("the server refuses the login"), in.send(result))
	}
	if err := in.setServerID(); err != nil {
		return err
	}
	return in.send(result)
}

// serverIDs counts the IDs that setServerID has given. The server's own is 1.
var serverIDs atomic.Uint32

// setServerID gives the connection a server ID of its own. Each event in the binary log has that ID, and nothing else there
// tells which connection has made a change.
func (in *login) setServerID() error {
	const comQuery = 0x03
	in.serverID = 1 + serverIDs.Add(1)
	query := fmt.Appendf([]byte{comQuery}, "set session server_id = %d", in.serverID)
	if _, err := in.server.Write(packet(0, query)); err != nil {
		return err
	}
	_, _, err := readPacket(in.server) // after an error, the changes only lack their session
	return err
}
