package run

import (
	"context"
	"errors"
	"maps"
	"net/url"
	"slices"

	"lostreply/harness/sandbox/network"
	"lostreply/harness/scenario"
	"lostreply/harness/store"
	"lostreply/harness/store/all"
)

// listen opens a listener for each of the stores, and adds its address to values. The function refuses gets the name of
// a store, and is its store.Client.Refuses.
func (r *router) listen(
	ctx context.Context, stores map[string]store.Store, client store.Client, refuses func(store string) bool,
	values placeholders,
) error {
	client.Password, client.Authority, client.Abort = r.password, r.authority.Authority, r.abort
	for _, definition := range r.system.Stores() {
		name, kind := definition.Name, kindOf(definition)
		if stores[name] == nil {
			continue
		}
		client.Refuses = func() bool { return refuses(name) }
		listener, err := stores[name].Listen(ctx, client)
		if err != nil {
			return err
		}
		r.listeners[name] = listener
		address, err := r.network.Serve(name, kind.Ports[0], listener.Serve)
		if err != nil {
			return err
		}
		values.addStore(name, listener.URL(address))
		r.storeURLs[kind] = append(r.storeURLs[kind], listener.URL(address))
	}
	return nil
}

// storeEnvironment returns the variables by which programs find their stores, such as DATABASE_URL.
func (r *router) storeEnvironment() map[string]string {
	variables, authorityFile := map[string]string{}, r.authority.files.PEM
	if r.isPrivate() {
		authorityFile = ""
	}
	for _, kind := range all.Kinds {
		var only *url.URL
		if len(r.storeURLs[kind]) == 1 {
			only = r.storeURLs[kind][0]
		}
		maps.Copy(variables, kind.Environment(only, authorityFile))
	}
	return variables
}

// storePlaces returns where programs look for a system's stores: the usual ports of any host, and what system.yaml
// says.
func storePlaces(system *scenario.System) (places scenario.Places) {
	for _, definition := range system.Stores() {
		places = append(places, definition.Places...)
		for _, port := range kindOf(definition).Ports {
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
func (r *router) toStore(conn *network.Connection) bool {
	if len(conn.Peek(1)) == 0 && len(r.storeURLs[kindAt(conn.Port)]) > 0 {
		_ = conn.Close() // the worker exited before it sent anything, such as a cancel request
		return true
	}
	for _, kind := range all.Kinds {
		if kind.Recognize(conn.Peek) {
			r.toStoreOf(kind, conn)
			return true
		}
	}
	return false
}

// toStoreOf leads a connection to the store of its kind. If the system has several, the address and the name that the
// client asks for decide which one is meant.
func (r *router) toStoreOf(kind *store.Kind, conn *network.Connection) {
	candidates := slices.DeleteFunc(r.system.Stores(), func(each scenario.Store) bool { return kindOf(each) != kind })
	refused := RefusedConnection{Host: conn.Host, Port: conn.Port, Store: kind}
	switch {
	case len(candidates) == 1 && r.listeners[candidates[0].Name] != nil:
		r.listeners[candidates[0].Name].Serve(conn)
		return
	case len(candidates) > 1:
		client, requested, err := kind.Requested(context.Background(), conn, r.authority.Authority)
		if err != nil {
			_ = conn.Close()
			return
		}
		for _, each := range candidates {
			if listener := r.listeners[each.Name]; listener != nil &&
				each.Places.MatchDatabase(conn.Host, conn.Port, requested) {
				listener.Serve(client)
				return
			}
		}
		refused.Database = requested
	}
	r.refuse(refused)
	conn.Reset()
}

// activity returns what the worker does with its stores and, without HTTP, with other programs.
func (r *router) activity() store.Activity {
	total := store.ActivityOf(r.proxy)
	for _, name := range slices.Sorted(maps.Keys(r.listeners)) {
		each := r.listeners[name].Activity()
		total.Sessions, total.Bytes = append(total.Sessions, each.Sessions...), total.Bytes+each.Bytes
		total.AwaitsWork = total.AwaitsWork || each.AwaitsWork
		if total.Unfinished == "" {
			total.Unfinished = each.Unfinished
		}
	}
	return total
}

// problems returns what has gone wrong on those connections.
func (r *router) problems() store.Problems {
	total := store.Problems{Unparsed: r.proxy.Errors()}
	for _, name := range slices.Sorted(maps.Keys(r.listeners)) {
		each := r.listeners[name].Problems()
		total.Violations = append(total.Violations, each.Violations...)
		total.Doubts = append(total.Doubts, each.Doubts...)
		total.Unparsed = append(total.Unparsed, each.Unparsed...)
	}
	return total
}

// giveUp makes closeListeners end requests that still run.
func (r *router) giveUp() {
	for _, listener := range r.listeners {
		if patient, ok := listener.(store.Patient); ok {
			patient.GiveUp()
		}
	}
}

// closeListeners waits until the servers have finished the requests of a worker that has ended.
func (r *router) closeListeners(ctx context.Context) error {
	var failures []error
	for _, name := range slices.Sorted(maps.Keys(r.listeners)) {
		failures = append(failures, r.listeners[name].Close(ctx))
	}
	return errors.Join(append(failures, r.proxy.Close(ctx))...)
}
