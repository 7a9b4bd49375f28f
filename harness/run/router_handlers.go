package run

import (
	"context"
	"errors"
	"io"
	"net"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"lostreply/fakes"
	"lostreply/harness/history"
	"lostreply/harness/proxy"
	"lostreply/harness/sandbox/network"
	"lostreply/harness/scenario"
	"lostreply/harness/store/postgres/sqltext"
)

// webPorts are the usual ports of HTTP and gRPC.
var webPorts = []uint16{80, 443, 3000, 8000, 8080, 8443, 50051}

// refuseUnknownPort refuses a connection if its address is not in system.yaml, and its port is not a usual one of the
// web or of a store. Such a client may wait for the server to speak first. The later handlers would then wait forever
// for its first bytes.
func (r *router) refuseUnknownPort(conn *network.Connection) bool {
	known := slices.Contains(webPorts, conn.Port) || kindAt(conn.Port) != nil ||
		storePlaces(r.system).Match(conn.Host, conn.Port)
	for _, service := range r.system.Services.Entries {
		known = known || service.Value.Host.Match(conn.Host, conn.Port)
	}
	if !known {
		r.refuse(RefusedConnection{Host: conn.Host, Port: conn.Port})
		conn.Reset()
	}
	return !known
}

// decrypt removes TLS, so that the next handlers can read the connection. It refuses the connection if that fails.
func (r *router) decrypt(conn *network.Connection) bool {
	err := conn.Decrypt()
	if err == nil {
		return false
	}
	var errno syscall.Errno
	hungUp := errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, net.ErrClosed) ||
		errors.As(err, &errno) // for example, the worker was killed
	if !hungUp {
		why := strings.TrimPrefix(err.Error(), "remote error: ")
		r.refuse(RefusedConnection{Host: conn.Host, Port: conn.Port, Distrust: why})
	}
	_ = conn.Close()
	return true
}

// refuseUnknown refuses every connection. It first reads one request, to tell the user what the worker wanted.
func (r *router) refuseUnknown(conn *network.Connection) bool {
	refused := RefusedConnection{Host: conn.Host, Port: conn.Port}
	if request := fakes.ReadFirstCall(conn); request != nil {
		refused.Request = history.Command{Verb: request.Method, Object: request.URL.Path}
		refused.Key, refused.GRPC = fakes.KeyHeader(request), fakes.IsGRPC(request)
	}
	r.refuse(refused)
	conn.Reset()
	return true
}

// toProgram handles connections to another program of the system: to its host name, or to the localhost port on which
// it listens. Each request over HTTP is an event. In other protocols, everything sent before a reply is one request.
func (r *router) toProgram(conn *network.Connection) bool {
	callees, inSystem := r.peers.listeningAt(conn.Host, conn.Port)
	for _, callee := range callees {
		server, err := r.dial(callee, conn.Host, conn.Port)
		if err != nil {
			continue // this program doesn't listen there
		}
		callerSide, calleeSide, callerFirst := network.AwaitFirst(conn, server)
		httpProxy := r.services[otherPrograms] // nil for a setup program
		switch name := r.system.PeerEventName(callee.program); {
		case httpProxy != nil && callerFirst && fakes.IsHTTP(callerSide.Peek):
			httpProxy.ServePeer(callerSide, calleeSide, name)
		case httpProxy == nil || name == "":
			network.Join(callerSide, calleeSide)
		default:
			first := calleeSide
			if callerFirst {
				first = callerSide
			}
			r.proxy.Serve(callerSide, calleeSide, proxy.ProtocolOf(name, first.First(), sqltext.CommandOf))
		}
		return true
	}
	if inSystem {
		conn.Reset()
	}
	return inSystem
}

// dial connects to another program. As with a Kubernetes Service, port 80 leads to the program's only port, if it
// listens on just one.
func (r *router) dial(callee *router, host string, port uint16) (net.Conn, error) {
	const httpPort = 80
	server, err := callee.network.Dial(context.Background(), net.JoinHostPort(host, strconv.Itoa(int(port))))
	if ports := r.peers.listeningPorts(callee); err != nil && port == httpPort && len(ports) == 1 {
		return callee.network.Dial(context.Background(), net.JoinHostPort("localhost", strconv.Itoa(int(ports[0]))))
	}
	return server, err
}

// toService handles connections to the host of a service.
func (r *router) toService(conn *network.Connection) bool {
	for _, service := range r.system.Services.Entries {
		if fake := r.services[service.Name]; fake != nil && service.Value.Host.Match(conn.Host, conn.Port) {
			fake.Serve(conn)
			return true
		}
	}
	return false
}

// smtpsPort is the port for mail with TLS from the first byte (RFC 8314, section 3.3).
const smtpsPort = 465

// toMail handles connections to mail servers. Only the address identifies them: in SMTP, the server speaks first.
func (r *router) toMail(conn *network.Connection) bool {
	service, _ := r.system.Services.Get(scenario.MailName)
	fake := r.services[scenario.MailName]
	if fake == nil || !service.Host.Match(conn.Host, conn.Port) {
		return false
	}
	if conn.Port != smtpsPort || !r.decrypt(conn) {
		fake.Serve(conn)
	}
	return true
}
