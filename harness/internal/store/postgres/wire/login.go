package wire

import (
	"bytes"
	"cmp"
	"context"
	"crypto/subtle"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"syscall"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"lostreply/harness/internal/sandbox/trust"
	"lostreply/harness/network"
)

// StartupHeaderSize is how many bytes IsStartup needs to decide.
const StartupHeaderSize = 8

// IsStartup reports whether a client's first bytes are PostgreSQL's protocol: the length of a packet, and its code. See
// "Message Formats" in PostgreSQL's documentation.
func IsStartup(first []byte) bool {
	if len(first) < StartupHeaderSize {
		return false
	}
	const maxLength, cancelCode, gssCode = 10000, 80877102, 80877104
	code := binary.BigEndian.Uint32(first[4:])
	return binary.BigEndian.Uint32(first) <= maxLength && (code>>16 == 3 || code >= cancelCode && code <= gssCode)
}

// Login contains the database and role with which the proxy connects to the server. No password is needed.
type Login struct {
	// Database is the database's name on the server. A client that requests another database is refused.
	Database string
	// User is the role. A client that logs in as another one is refused, unless AnyUser is true.
	User    string
	AnyUser bool
}

// oneByteReader reads one byte at a time. Otherwise pgproto3 would also read past the login, and those bytes would be
// lost.
type oneByteReader struct{ io.Reader }

func (b oneByteReader) Read(buffer []byte) (int, error) {
	return b.Reader.Read(buffer[:min(1, len(buffer))])
}

// messageReader is like oneByteReader for a server's messages, but needs only two reads for each.
type messageReader struct {
	from io.Reader
	rest bytes.Buffer // of the current message
}

func (m *messageReader) Read(buffer []byte) (int, error) {
	if m.rest.Len() == 0 {
		const typeSize, lengthSize = 1, 4
		if _, err := io.CopyN(&m.rest, m.from, typeSize+lengthSize); err != nil {
			return 0, err
		}
		length := binary.BigEndian.Uint32(m.rest.Bytes()[typeSize:])
		if _, err := io.CopyN(&m.rest, m.from, int64(length)-lengthSize); err != nil {
			return 0, err
		}
	}
	return m.rest.Read(buffer)
}

// readStartup handles encryption negotiation until the client sends a startup message or a cancel request. It returns
// the client's connection, wrapped in TLS if that was negotiated.
func readStartup(ctx context.Context, client net.Conn, authority *trust.Authority) (
	net.Conn, *pgproto3.Backend, pgproto3.FrontendMessage, error,
) {
	for {
		backend := pgproto3.NewBackend(oneByteReader{client}, client)
		message, err := backend.ReceiveStartupMessage()
		if err != nil {
			return client, nil, nil, err
		}
		_, wantsTLS := message.(*pgproto3.SSLRequest)
		_, wantsGSS := message.(*pgproto3.GSSEncRequest)
		switch {
		case wantsTLS && authority != nil:
			if _, err = client.Write([]byte("S")); err == nil {
				encrypted := tls.Server(client, &tls.Config{GetCertificate: authority.Certificate})
				client, err = encrypted, encrypted.HandshakeContext(ctx)
			}
		case wantsTLS, wantsGSS:
			_, err = client.Write([]byte("N"))
		default:
			return client, backend, message, nil
		}
		if err != nil {
			return client, nil, nil, err
		}
	}
}

// databaseOf is the database that a client asks for. By default, that has the user's name.
func databaseOf(startup *pgproto3.StartupMessage) string {
	return cmp.Or(startup.Parameters["database"], startup.Parameters["user"])
}

// RequestedDatabase reads a client's startup packet, and returns the requested database name ("" for a cancel request).
// Use the returned connection afterwards: it replays the bytes that were consumed.
func RequestedDatabase(ctx context.Context, client net.Conn, authority *trust.Authority) (net.Conn, string, error) {
	client, _, message, err := readStartup(ctx, client, authority)
	if err != nil {
		return client, "", err
	}
	name := ""
	if login, ok := message.(*pgproto3.StartupMessage); ok {
		name = databaseOf(login)
	}
	packet, err := message.Encode(nil)
	return &prefixedConn{Conn: client, all: io.MultiReader(bytes.NewReader(packet), client)}, name, err
}

// prefixedConn is a connection that replays already consumed bytes before reading new ones.
type prefixedConn struct {
	net.Conn
	all io.Reader // those bytes, and then the connection
}

func (p *prefixedConn) Read(buffer []byte) (int, error) { return p.all.Read(buffer) }

// NetConn returns the wrapped connection: see network.SocketOf.
func (p *prefixedConn) NetConn() net.Conn { return p.Conn }

// CloseWrite shuts down the writing side of the connection.
func (p *prefixedConn) CloseWrite() error { return network.CloseWrite(p.Conn) }

// fatalError creates the error of a client that may not log in. It is not one of the listener's Errors.
func fatalError(sqlState, reason string) *pgconn.PgError {
	return &pgconn.PgError{Severity: "FATAL", Code: sqlState, Message: "lostreply: " + reason}
}

// admit authenticates a client, or returns the error with which to reject it. If Config.Password is empty, it accepts
// any credentials, and routes any database name to the run's database. Drivers that require SCRAM can't log in, because
// the proxy would need their password.
func (c *connection) admit(client *pgproto3.Backend, startup *pgproto3.StartupMessage) error {
	config := &c.listener.config
	if config.Refuses != nil && config.Refuses() {
		c.listener.countLogin()
		return fatalError("57P03", "connections are refused now, as the scenario says")
	}
	if config.Password == "" {
		c.database = databaseOf(startup)
		startup.Parameters["user"], startup.Parameters["database"] = config.Login.User, config.Login.Database
		return nil
	}
	client.Send(&pgproto3.AuthenticationCleartextPassword{}) // every driver knows this one
	if err := client.Flush(); err != nil {
		return err
	}
	reply, err := client.Receive()
	if err != nil {
		return err
	}
	sent, ok := reply.(*pgproto3.PasswordMessage)
	user, database := startup.Parameters["user"], databaseOf(startup)
	switch {
	case !ok || subtle.ConstantTimeCompare([]byte(sent.Password), []byte(config.Password)) != 1:
		return fatalError(
			"28P01",
			"wrong password: the worker's own is in DATABASE_URL, PGPASSWORD and ${DATABASE.password}",
		)
	case !config.Login.AnyUser && user != config.Login.User:
		return fatalError("28000", fmt.Sprintf("log in as the role %s, not as %s", config.Login.User, user))
	case database != config.Login.Database:
		c.listener.addWrongDatabase(database)
		return fatalError("3D000", fmt.Sprintf("the database %s is not this worker's; it was given %s",
			database, config.Login.Database))
	}
	return nil
}

// reportDatabase passes the database name that the client requested to Config.OnDatabaseName, once. It is called at the
// first query rather than at login, because readiness probes may name any database. It ignores built-in names such as
// "postgres", and Login.Database.
func (c *connection) reportDatabase() {
	name, config := c.database, &c.listener.config
	c.database = ""
	switch name {
	case "", "postgres", "template1", config.Login.Database:
	case "replication": // the name that tools use to copy the whole server
	default:
		if config.OnDatabaseName != nil {
			config.OnDatabaseName(name)
		}
	}
}

// connectServer logs in to the server, with the settings that the worker has asked for, and passes on the reply.
func (c *connection) connectServer(client *pgproto3.Backend, startup *pgproto3.StartupMessage) error {
	socket, err := c.listener.config.Dial(c.ctx)
	if err != nil {
		return fmt.Errorf("reach the server: %w", err)
	}
	defer c.closeOnEnd(socket)()
	server := pgproto3.NewFrontend(&messageReader{from: socket}, socket)
	server.Send(startup)
	for err = server.Flush(); err == nil; {
		var reply pgproto3.BackendMessage
		if reply, err = server.Receive(); err != nil {
			break
		}
		switch reply := reply.(type) {
		case *pgproto3.ErrorResponse:
			if onFull := c.listener.config.OnFull; onFull != nil && isFull(reply) {
				onFull()
			}
			return errors.Join(pgconn.ErrorResponseToPgError(reply), socket.Close())
		case *pgproto3.BackendKeyData:
			c.backend.Store(reply.ProcessID)
		}
		client.Send(reply)
		if _, ready := reply.(*pgproto3.ReadyForQuery); ready {
			c.server = &network.CountingConn{Conn: socket}
			c.sharedServer.Store(c.server)
			_ = client.Flush() // if the worker has disconnected, the next read fails
			return nil
		}
	}
	if isDisconnect(err) {
		err = io.EOF
	}
	_ = socket.Close()
	return err
}

// isFull reports whether a login has failed because of max_connections. The CONNECTION LIMIT of a database or a role has
// the same code, but is the user's own.
func isFull(refusal *pgproto3.ErrorResponse) bool {
	const tooManyConnections = "53300"
	isOwnLimit := refusal.Routine == "CheckMyDatabase" || refusal.Routine == "InitializeSessionUserId"
	return refusal.Code == tooManyConnections && !isOwnLimit
}

// cancel forwards a CancelRequest. The client's connection ends after the server has signalled the backend: some
// drivers wait for that.
func (c *connection) cancel(request *pgproto3.CancelRequest) error {
	server, err := c.listener.config.Dial(c.ctx)
	if err != nil {
		return fmt.Errorf("reach the server with a cancel request: %w", err)
	}
	defer server.Close()
	defer c.closeOnEnd(server)()
	packet, err := request.Encode(nil)
	if err == nil {
		_, err = server.Write(packet)
	}
	if err != nil {
		return fmt.Errorf("forward a cancel request: %w", err)
	}
	_, err = io.Copy(io.Discard, server)
	return err
}

// isReplication reports whether a client wants a replication connection. After its login, that speaks another protocol.
func isReplication(startup *pgproto3.StartupMessage) bool {
	switch strings.ToLower(startup.Parameters["replication"]) {
	case "off", "false", "no", "0", "":
		return false
	}
	return true
}

// isDisconnect reports whether the other side has closed its connection, with an end or a reset. During a login, that
// is normal for a killed worker, a driver that gives up, or a port probe.
func isDisconnect(err error) bool {
	var errno syscall.Errno
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.As(err, &errno)
}
