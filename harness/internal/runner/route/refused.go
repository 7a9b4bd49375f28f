package route

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/agnivade/levenshtein"

	"lostreply/fakes"
	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/sandbox/netns"
	"lostreply/harness/internal/store"
	"lostreply/harness/internal/store/all"
	"lostreply/harness/realtime"
	"lostreply/harness/scenario"
)

// RefusedConnection is a connection that lostreply has refused: system.yaml has nothing for its address, or the worker
// does not trust the fake there.
type RefusedConnection struct {
	Host    string
	Port    uint16
	Request history.Command // the method and the path of its first call; empty unless the worker spoke HTTP
	Key     string          // the name of the header with an idempotency key; empty if there was none
	GRPC    bool
	Near    string // a host in system.yaml that is spelled almost like this one; empty if there is none
	// Store is the kind of store that the worker wanted, or nil. Database is the name that it asked for, if that
	// mattered.
	Store    *store.Kind
	Database string
	// Distrust is why the worker refused the fake's certificate; empty if it did not.
	Distrust string
	// IsUnread is true if the connection was refused for its port alone. IsEmpty is true if the worker closed it
	// without sending anything, as a port check does. In both cases, its protocol is unknown.
	IsUnread, IsEmpty bool
}

// MayBeStore reports whether the connection may have been meant for a store on an unusual port: it was refused before
// any bytes were read, and its address matches no known server.
func (c RefusedConnection) MayBeStore() bool {
	return c.IsUnread && c.Store == nil && c.NeedsSidecar() == ""
}

// String formats the connection for messages: hooks.slack.com:443 (POST /services/T1).
func (c RefusedConnection) String() string {
	text := net.JoinHostPort(c.Host, strconv.Itoa(int(c.Port)))
	switch {
	case c.Request.Verb != "":
		text += " (" + c.Request.Label() + ")"
	case c.Database != "":
		text += " (database " + c.Database + ")"
	case c.Store != nil:
		text += " (" + c.Store.Name + ")"
	}
	return text
}

// yamlAddress formats the address as system.yaml does.
func (c RefusedConnection) yamlAddress() string {
	if strings.Contains(c.Host, ":") {
		return c.Host // system.yaml writes an IPv6 address without a port
	}
	return net.JoinHostPort(c.Host, strconv.Itoa(int(c.Port)))
}

// Problem describes the failure as a phrase that follows the worker's name, such as "called example.com:443, which has
// no fake".
func (c RefusedConnection) Problem() string {
	if c.Distrust != "" {
		return fmt.Sprintf("did not trust %s (%s)", c, c.Distrust)
	}
	return fmt.Sprintf("called %s, which has no fake", c)
}

// installCommands maps a package registry's domain to the command that installs from it.
var installCommands = map[string]string{
	"npmjs.org": "npm install", "yarnpkg.com": "yarn install", "golang.org": "go build", "pypi.org": "pip install",
	"rubygems.org": "bundle install", "crates.io": "cargo build", "maven.apache.org": "mvn package",
}

// Installs returns a command such as "npm install" if the connection was to a package registry; otherwise "".
func (c RefusedConnection) Installs() string {
	for domain, command := range installCommands {
		if strings.HasSuffix(c.Host, "."+domain) || c.Host == domain {
			return command
		}
	}
	return ""
}

// sidecarServers lists queues and databases that are not stores, by their usual port or the first part of their host.
var sidecarServers = map[string]string{
	"4222": "NATS", "1883": "MQTT", "7233": "Temporal", "pubsub": "Google Pub/Sub",
}

// SidecarAdvice is the remedy for RefusedConnection.NeedsSidecar.
const SidecarAdvice = "run the server as a sidecar, as lostreply's examples/recipes/sidecar/system.yaml does"

// NeedsSidecar returns a name such as "NATS" if the connection was to a well-known server that lostreply does not
// provide, and otherwise "".
func (c RefusedConnection) NeedsSidecar() string {
	first, _, _ := strings.Cut(c.Host, ".")
	return cmp.Or(sidecarServers[strconv.Itoa(int(c.Port))], sidecarServers[first])
}

// Remedy says what the user can do about the refused connection.
func (c RefusedConnection) Remedy() string {
	method, path := c.Request.Verb, c.Request.Object
	switch {
	case c.Distrust != "":
		return "it has its own CA bundle, or pins a certificate: have it trust the file that SSL_CERT_FILE names"
	case c.Near != "":
		return fmt.Sprintf("system.yaml has `host: %s`: did you mean %s?", c.Near, c.Host)
	case c.Installs() != "":
		return fmt.Sprintf("it wants to download a package: run `%s` first, and start what that installs", c.Installs())
	case c.Store != nil && c.Store.Key != "":
		return fmt.Sprintf("put `%s: {}` in system.yaml", c.Store.Key)
	case c.Store != nil:
		return c.Store.Advice(strings.TrimSuffix(c.yamlAddress()+"/"+c.Database, "/"))
	case c.NeedsSidecar() != "" && method == "":
		return fmt.Sprintf("that is %s: %s, or put `ignore: [%s]` in system.yaml", c.NeedsSidecar(), SidecarAdvice,
			c.yamlAddress())
	case c.GRPC:
		return fmt.Sprintf(
			"add to services `NAME: {host: %s, proto: FILE}`, with the .proto file of that service, or put "+
				"`ignore: [%s]` in system.yaml",
			c.Host,
			c.yamlAddress(),
		)
	case method != "":
		if service := scenario.BuiltInAt(c.Host, c.Port); service != "" {
			return fmt.Sprintf("put `services: {%s: {}}` in system.yaml: it is a built-in service", service)
		}
		return fmt.Sprintf("add to services `NAME: {host: %s, calls: {%s}}`, or put `ignore: [%s]` in system.yaml",
			c.Host, fakes.SuggestCallLine(method, path, c.Key), c.yamlAddress())
	case scenario.BuiltInAt(c.Host, c.Port) == scenario.MailName:
		return fmt.Sprintf("put `services: {%s: {}}` in system.yaml: it is a built-in mail server", scenario.MailName)
	}
	if c.Host == "localhost" {
		return fmt.Sprintf("put `ignore: [%s]` in system.yaml, or add the program that listens there, with "+
			"`sidecar: true`", c.yamlAddress())
	}
	return fmt.Sprintf("put `ignore: [%s]` in system.yaml, or, if it speaks HTTP, add a service with "+
		"`host: %s`", c.yamlAddress(), c.yamlAddress())
}

// refuse records a refused connection, unless system.yaml ignores its address. It also skips a test client's calls to
// external hosts, because the client is not under test: a browser, for example, checks various hosts for updates.
func (r *Router) refuse(refused RefusedConnection) {
	if r.Resends() != nil && refused.Store == nil && !(scenario.Place{Host: refused.Host}).IsLocal() {
		return
	}
	for _, service := range r.System.Services.Entries {
		if service.Value.IsSpare {
			continue
		}
		for _, place := range service.Value.Host {
			if edits := levenshtein.ComputeDistance(refused.Host, place.Host); edits == 1 || edits == 2 {
				refused.Near = place.Host
			}
		}
	}
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if !r.System.Ignore.Match(refused.Host, refused.Port) && !slices.Contains(r.refused, refused) {
		r.refused = append(r.refused, refused)
		select {
		case r.OnRefused <- struct{}{}:
		default:
		}
	}
}

// RefusedConnections returns the worker's refused connections. These include connections to localhost ports on which
// nobody listened.
func (r *Router) RefusedConnections() []RefusedConnection {
	for _, port := range r.RefusedPorts() {
		if _, _, inSystem := r.Peers.listeningAt(r, "localhost", port); !inSystem {
			// No bytes were sent, so go by the port.
			r.refuse(RefusedConnection{Host: "localhost", Port: port, Store: kindAt(port), IsUnread: true})
		}
	}
	r.mutex.Lock()
	defer r.mutex.Unlock()
	// A port check must not abort the run, as the real connection may follow.
	isPending := func(c RefusedConnection) bool { return c.IsEmpty && !realtime.IsClosed(r.Gone) }
	return items.Without(r.refused, isPending)
}

// RefusedStores returns the refused connections so far that were meant for a store. Unlike RefusedConnections, it does
// not record the other ports, on which a server may still begin to listen.
func (r *Router) RefusedStores() (refused []RefusedConnection) {
	for _, port := range r.RefusedPorts() {
		if !r.System.Ignore.Match("localhost", port) {
			refused = append(refused,
				RefusedConnection{Host: "localhost", Port: port, Store: kindAt(port), IsUnread: true})
		}
	}
	r.mutex.Lock()
	defer r.mutex.Unlock()
	return slices.DeleteFunc(append(refused, r.refused...), func(c RefusedConnection) bool {
		return c.Store == nil || c.IsEmpty
	})
}

// RefusedPorts returns the localhost ports on which nobody listened when the worker connected, even ignored ones.
func (r *Router) RefusedPorts() []uint16 {
	if private, ok := r.Network.(*netns.Private); ok {
		return private.Refused()
	}
	return nil
}

// OtherDatabase returns the refused connection if ctx was cancelled with a store.OtherDatabase error, and otherwise
// nil.
func OtherDatabase(ctx context.Context) []RefusedConnection {
	other, ok := errors.AsType[store.OtherDatabase](context.Cause(ctx))
	if !ok {
		return nil
	}
	return []RefusedConnection{{Store: all.Named(other.Kind), Database: other.Second}}
}
