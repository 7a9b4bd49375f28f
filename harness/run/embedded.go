package run

import (
	"errors"
	"path/filepath"
	"slices"
	"sync"

	"lostreply/harness/history"
	"lostreply/harness/sandbox"
	"lostreply/harness/store"
	"lostreply/harness/store/all"
)

// observer records what the workers write to embedded stores. It looks before each event, and when the run is idle. So
// it sees each state in which a fault can leave a store.
type observer struct {
	fx *Fixture // nil if the system has no such store

	mutex  sync.Mutex
	active *Worker // had the last event; nil at first
}

func (o *observer) watch(fx *Fixture) {
	for _, each := range fx.system.Stores() {
		if each.Kind.Embedded {
			o.fx, fx.gate.BeforeEvent = fx, func(e history.Event) { o.look(&e) }
		}
	}
}

// look records the writes that have come before an event, or so far if that is nil.
func (o *observer) look(e *history.Event) {
	if o.fx == nil {
		return
	}
	o.mutex.Lock()
	defer o.mutex.Unlock()
	if o.active = o.author(e); o.active == nil {
		return
	}
	for _, each := range o.fx.system.Stores() {
		if embedded, ok := o.fx.Stores.byName[each.Name].(store.Embedded); ok {
			for _, op := range embedded.Writes() {
				op.WorkerID = o.active.originalID
				o.fx.gate.Observe(op)
			}
		}
	}
}

// wake is called when a step starts a worker, or lets it go on. The next writes are that worker's.
func (o *observer) wake(id history.WorkerID) {
	o.look(&history.Event{Operation: &history.Operation{WorkerID: id}})
}

// author returns the worker that has most likely written before an event. A file does not tell.
func (o *observer) author(e *history.Event) *Worker {
	workers := o.fx.Workers()
	slices.Reverse(workers)
	for _, matches := range []func(*Worker) bool{
		func(w *Worker) bool {
			return e != nil && e.Kind == history.PeerCall && (e.Phase == history.Reply || e.Sending > 0) &&
				!isClosed(w.ended) && o.fx.system.PeerEventName(w.Program) == e.To
		},
		func(w *Worker) bool { return e != nil && w.originalID == e.WorkerID && w.resends() == nil },
		func(w *Worker) bool { return w == o.active && !isClosed(w.ended) },
		func(w *Worker) bool { return w.resends() == nil && !isClosed(w.ended) && !w.isHeld() },
	} {
		if at := slices.IndexFunc(workers, matches); at >= 0 {
			return workers[at]
		}
	}
	return o.active
}

// ofStores returns the paths of all files of the embedded stores, without links.
func (f *Files) ofStores() (paths []string) {
	for _, each := range f.fx.system.Stores() {
		if !each.Kind.Embedded {
			continue
		}
		path, _ := filepath.Abs(f.fx.system.FileOf(each)) // the store has started, so this works
		if folder, err := filepath.EvalSymlinks(filepath.Dir(path)); err == nil {
			path = filepath.Join(folder, filepath.Base(path))
		}
		paths = append(paths, path)
		for _, ending := range kindOf(each).Companions {
			paths = append(paths, path+ending)
		}
	}
	return paths
}

// StoreFile is the file of an embedded store.
type StoreFile struct {
	Kind *store.Kind
	Path string
	// BySetup is true if a setup program has written it. Then each run has it.
	BySetup bool
}

// UnknownStores returns the files of embedded stores that programs have opened for writing, and that system.yaml lacks.
func (f *Files) UnknownStores() (found []StoreFile, err error) {
	known := f.ofStores()
	for _, kind := range all.Kinds {
		if kind.Magic == "" {
			continue
		}
		for _, layer := range slices.Concat(f.ofSetup, []sandbox.Layer{""}) {
			paths, findErr := f.fx.sandbox.Find(kind.Magic, layer)
			for _, path := range paths {
				// NSS keeps its certificates in SQLite, and so each browser that a test starts has such files.
				if !slices.Contains(known, path) && filepath.Base(filepath.Dir(path)) != "nssdb" {
					found, known = append(found, StoreFile{kind, path, layer != ""}), append(known, path)
				}
			}
			err = errors.Join(err, findErr)
		}
	}
	return found, err
}
