package prepare

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"lostreply/harness/fault"
	"lostreply/harness/history"
	"lostreply/harness/internal/entity"
	"lostreply/harness/internal/runner/route"
	"lostreply/harness/realtime"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This file ends a setup program of `init` as soon as it needs something that the system still lacks. `init` then adds
// that, and starts over. Otherwise the program may wait for an hour, or save data from a made-up response.

// lacks is the cause with which such a setup program is ended.
type lacks struct{ call route.RefusedConnection }

func (l lacks) Error() string { return fmt.Sprintf("it %s: %s", l.call.Problem(), l.call.Remedy()) }

// stopAtMissingDatabase calls stop when a connection to a database server is refused, until stopWatching is called. It
// does nothing outside of `init`.
//
// Other stores are left out, because a migration that boots the application often succeeds without its broker.
func stopAtMissingDatabase(
	ctx context.Context, routes *route.Router, stop context.CancelCauseFunc,
) (stopWatching func()) {
	const askEvery = 500 * time.Millisecond // the kernel does not say when it refuses a connection to localhost
	ctx, cancel := context.WithCancel(ctx)
	var watcher sync.WaitGroup
	watcher.Go(func() {
		for routes.System.IsDraft && ctx.Err() == nil {
			for _, call := range routes.RefusedStores() {
				if call.Store.Key == "" {
					stop(lacks{call})
				}
			}
			pause, endPause := realtime.WithDeadline(ctx, askEvery)
			<-pause.Done()
			endPause()
		}
	})
	return func() {
		cancel()
		watcher.Wait()
	}
}

// setupPolicy is the fault.Policy of a setup program, which is not under test and has no breakpoints. It ends the
// program at a call that --answer stubs, if the system has no definition of that call yet.
type setupPolicy struct {
	routes *route.Router
	stop   context.CancelCauseFunc
}

var idPlaceholder = regexp.MustCompile(`\{id\d*\}`)

// Decide lets every event pass.
func (p setupPolicy) Decide(e history.Event) *fault.Breakpoint {
	system := p.routes.System
	if !system.IsDraft || e.Call == nil || e.Call.Name != "" && !strings.HasPrefix(e.Call.Name, route.CatchAllPrefix) {
		return nil
	}
	isAnswered := slices.ContainsFunc(yaml.Names(system.Answers), func(key string) bool {
		return entity.Matches(idPlaceholder.ReplaceAllString(key, "*"), e.Label())
	})
	if place, isKnown := p.placeOf(e.To); isAnswered && isKnown {
		p.stop(lacks{route.RefusedConnection{Host: place.Host, Port: place.Port, Request: e.Command}})
	}
	return nil
}

// placeOf returns the address of one of a setup program's fakes.
func (p setupPolicy) placeOf(service string) (_ scenario.Place, isKnown bool) {
	if declared, isDeclared := yaml.Get(p.routes.System.Services, service); isDeclared {
		if len(declared.Host) == 0 {
			return scenario.Place{}, false
		}
		return declared.Host[0], true
	}
	place, err := scenario.ParsePlace(service) // see route.Router.FakeAll
	return place, err == nil
}
