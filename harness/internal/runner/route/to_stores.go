package route

import (
	"context"
	"errors"
	"maps"
	"net"
	"slices"

	"lostreply/harness/internal/store"
	"lostreply/harness/internal/store/all"
	"lostreply/harness/network"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Listen opens a listener for each store. The function refuses reports whether new connections to the named store must
// be refused.
func (r *Router) Listen(
	ctx context.Context, stores map[string]store.Store, client store.Client, refuses func(store string) bool,
) error {
	client.Password, client.Authority, client.Abort = r.Password, r.Authority, r.Abort
	for _, definition := range r.System.Stores() {
		name, kind := definition.Name, all.KindOf(definition)
		if stores[name] == nil {
			continue
		}
		client.Refuses = func() bool { return refuses(name) }
		listener, err := stores[name].Listen(ctx, client)
		if err != nil {
			return err
		}
		r.Listeners[name] = listener
		if definition.Kind.Embedded {
			continue
		}
		serve := func(conn net.Conn) {
			r.Peers.noteHost(name, "the URL that lostreply provides")
			listener.Serve(conn)
		}
		if r.IsPrivate() && kind.Requested != nil && len(r.storesOf(kind)) > 1 &&
			r.System.Stores().DefaultOf(kind.Name) == name {
			// Programs get its host in a variable, and may ask for another database there.
			serve = func(conn net.Conn) { go r.toStoreOf(kind, conn, name, kind.Ports[0]) }
		}
		address, err := r.Network.Serve(name, kind.Ports[0], serve)
		if err != nil {
			return err
		}
		r.StoreURLs[name] = listener.URL(address)
	}
	return nil
}

// StoreEnvironment returns the variables by which programs find their stores, such as DATABASE_URL.
func (r *Router) StoreEnvironment() map[string]string {
	variables, authorityFile := map[string]string{}, r.AuthorityFile
	if r.IsPrivate() {
		authorityFile = ""
	}
	for _, kind := range all.Kinds {
		only := r.StoreURLs[r.System.Stores().DefaultOf(kind.Name)]
		open := slices.DeleteFunc(r.storesOf(kind), func(each scenario.Store) bool {
			return r.StoreURLs[each.Name] == nil
		})
		if len(open) == 1 { // a setup program may have only the one that it prepares
			only = r.StoreURLs[open[0].Name]
		}
		if kind.Environment != nil {
			maps.Copy(variables, kind.Environment(only, authorityFile))
		}
	}
	if r.IsPrivate() && r.System.HasOwnURL() {
		delete(variables, "DATABASE_URL")
	}
	return variables
}

// storePlaces returns where programs look for a system's stores: the usual ports of any host, and what system.yaml
// says.
func storePlaces(system *scenario.System) (places scenario.Places) {
	for _, definition := range system.Stores() {
		places = append(places, slices.Concat(definition.Places, definition.Replica)...)
		for _, port := range all.KindOf(definition).Ports {
			places = append(places, scenario.Place{Port: port})
		}
	}
	return places
}

// kindAt returns the kind of store that usually listens on a port, or nil.
func kindAt(port uint16) *store.Kind {
	for _, kind := range all.Kinds {
		if slices.Contains(kind.Ports, port) {
			return kind
		}
	}
	return nil
}

// toStore handles connections that speak the protocol of a store, whatever their address.
func (r *Router) toStore(conn *network.Connection) bool {
	kind := kindAt(conn.Port)
	isOfStore := kind != nil || storePlaces(r.System).Match(conn.Host, conn.Port)
	if isOfStore && len(conn.Peek(1)) == 0 { // the worker left before it sent anything
		if kind != nil && len(r.storesOf(kind)) == 0 { // go by the port, or init would ignore this address from now on
			r.refuse(RefusedConnection{Host: conn.Host, Port: conn.Port, Store: kind})
		}
		_ = conn.Close()
		return true
	}
	for _, kind := range all.Kinds {
		if kind.Recognize != nil && kind.Recognize(conn.Peek) {
			r.toStoreOf(kind, conn, conn.Host, conn.Port)
			return true
		}
	}
	return false
}

// toGreetingStore routes connections to a store whose server sends the first message, such as MySQL. The client has
// sent nothing yet, so only the address identifies the store.
func (r *Router) toGreetingStore(conn *network.Connection) bool {
	kind := kindAt(conn.Port)
	for _, each := range r.System.Stores() {
		if slices.ContainsFunc(each.Places, func(place scenario.Place) bool {
			return place.Port != 0 && place.Matches(conn.Host, conn.Port)
		}) {
			kind = all.KindOf(each)
		}
	}
	if kind == nil || kind.Recognize != nil {
		return false
	}
	r.toStoreOf(kind, conn, conn.Host, conn.Port)
	return true
}

func (r *Router) storesOf(kind *store.Kind) []scenario.Store {
	return slices.DeleteFunc(r.System.Stores(), func(each scenario.Store) bool { return all.KindOf(each) != kind })
}

// toStoreOf routes a connection to a store of the given kind. If the system has several, it chooses by address and by
// the database name that the client requests.
func (r *Router) toStoreOf(kind *store.Kind, conn net.Conn, host string, port uint16) {
	client, meant := conn, r.System.Stores().DefaultOf(kind.Name)
	refused := RefusedConnection{Host: host, Port: port, Store: kind}
	if len(r.storesOf(kind)) > 1 && kind.Requested != nil {
		var err error
		if client, refused.Database, err = kind.Requested(context.Background(), conn, r.Authority); err != nil {
			_ = conn.Close()
			return
		}
	}
	for _, each := range slices.Backward(r.storesOf(kind)) {
		if each.Places.MatchDatabase(host, port, refused.Database) ||
			kind.Requested == nil && each.Places.Match(host, port) {
			meant = each.Name
		}
		if meant == each.Name && each.Places.HasDatabase(refused.Database) &&
			refused.Database != "" { // a name says more than a host
			break
		}
	}
	for _, each := range r.storesOf(kind) {
		if listener := r.Listeners[each.Name]; listener != nil && each.Replica.MatchDatabase(host, port, refused.Database) {
			r.Peers.noteHost(each.Name, replicaHost)
			if replicated, lags := listener.(store.ReplicaListener); lags {
				replicated.ServeReplica(client)
			} else {
				listener.Serve(client)
			}
			return
		}
	}
	if listener := r.Listeners[meant]; listener != nil {
		r.Peers.noteHost(meant, hostName(host))
		listener.Serve(client)
		return
	}
	r.refuse(refused)
	network.Reset(conn)
}

// UsesStores reports whether the worker has connected to a store, or the system has a sidecar that the worker may use.
func (r *Router) UsesStores() bool {
	for _, listener := range r.Listeners {
		if listener.Activity().Connections > 0 {
			return true
		}
	}
	return slices.ContainsFunc(r.System.Programs.Entries, func(p yaml.Entry[scenario.Program]) bool {
		return p.Value.Sidecar
	})
}

// Problems returns the errors on the worker's store connections, and on its non-HTTP connections to other programs.
func (r *Router) Problems() store.Problems {
	total := store.Problems{Unparsed: r.Proxy.Errors()}
	for _, name := range slices.Sorted(maps.Keys(r.Listeners)) {
		each := r.Listeners[name].Problems()
		total.Violations = append(total.Violations, each.Violations...)
		total.EventGaps = append(total.EventGaps, each.EventGaps...)
		total.Unparsed = append(total.Unparsed, each.Unparsed...)
	}
	return total
}

// Lingers reports whether CloseListeners is waiting for a request that a server is still executing.
func (r *Router) Lingers() bool {
	for _, listener := range r.Listeners {
		if listener.Activity().Lingers {
			return true
		}
	}
	return false
}

// GiveUp makes CloseListeners abort running requests instead of waiting for them.
func (r *Router) GiveUp() {
	for _, listener := range r.Listeners {
		if patient, ok := listener.(store.ForceCloser); ok {
			patient.GiveUp()
		}
	}
}

// CloseListeners waits until the servers have finished the requests of a worker that has ended.
func (r *Router) CloseListeners(ctx context.Context) error {
	var failures []error
	for _, name := range slices.Sorted(maps.Keys(r.Listeners)) {
		failures = append(failures, r.Listeners[name].Close(ctx))
	}
	return errors.Join(append(failures, r.Proxy.Close(ctx))...)
}

// replicaHost stands for the declared replica among the hosts of a store.
const replicaHost = "its replica"

// hostName returns one name for all the forms of localhost.
func hostName(host string) string {
	if (scenario.Place{Host: host}).IsLocal() {
		return "localhost"
	}
	return host
}

func (p *Peers) noteHost(store, host string) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if p.hosts == nil {
		p.hosts = map[string][]string{}
	}
	if !slices.Contains(p.hosts[store], host) {
		p.hosts[store] = append(p.hosts[store], host)
	}
}

// HostsOf returns the hosts at which the workers have reached a store, sorted.
func (p *Peers) HostsOf(store string) []string {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	return slices.Sorted(slices.Values(p.hosts[store]))
}

// UsesReplica reports whether a worker has connected to the declared replica of a store.
func (p *Peers) UsesReplica(store string) bool { return slices.Contains(p.HostsOf(store), replicaHost) }
