// Package mongodb runs the machine's mongod, as a replica set with one member.
//
// The setup runs once, and its data directory is the template. Each run starts a server on a copy of that. A server
// can't serve a second run: the date goes back then, and its threads would sleep until their old deadlines come again.
//
//	server.go     starts a server, and sends it commands
//	effects.go    reads the oplog
//	wire.go       the frames around the documents
//	protocol.go   finds the events on a worker's connection
//	login.go      accepts any login, and any name for the replica set
package mongodb

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"os"
	"sync"
	"time"

	"lostreply/harness/internal/store"
	"lostreply/harness/scenario"
)

// Kind describes the MongoDB store.
var Kind = &store.Kind{
	StoreKind: &scenario.StoreKind{
		Name:       "MongoDB",
		Server:     "mongodb",
		Schemes:    []string{"mongodb"},
		Noun:       "the database",
		Codes:      true,
		KeepsSetup: true,
		ReadOnly:   "NotWritablePrimary",
		ReadFails:  "MaxTimeMSExpired",
		Deadlock:   "WriteConflict",
		Fields:     []string{"host", "port", "url"},
	},
	Images:    []string{"mongo", "mongodb", "mongodb-atlas-local", "mongodb-community-server"},
	Ports:     []uint16{27017, 27018, 27019},
	Recognize: recognize,
	Advice: func(place string) string {
		return fmt.Sprintf("add `NAME: {server: mongodb, at: %q}` to databases in system.yaml", place)
	},
	Missing: func() error {
		_, err := find()
		return err
	},
	NewDriver: func(host store.Host) store.Driver {
		return &driver{Folder: store.Folder{Host: host}, templates: map[templateKey]template{}}
	},
}

// recognize detects MongoDB by the header of the first message, a hello: it is short, and its responseTo is 0.
func recognize(peek func(int) []byte) bool {
	if first := peek(4); len(first) < 4 || first[2] != 0 || first[3] != 0 {
		return false
	}
	head := peek(headSize)
	if len(head) < headSize || binary.LittleEndian.Uint32(head[8:]) != 0 {
		return false
	}
	code := binary.LittleEndian.Uint32(head[12:])
	return code == opQuery || code == opMessage
}

func find() (string, error) {
	path, found := store.FindProgram("mongod")
	if !found {
		return "", errors.New(
			"MongoDB is not installed: run `micromamba create -n mongodb -c conda-forge mongodb`, and put its mongod into PATH",
		)
	}
	return path, nil
}

type driver struct {
	store.Folder

	mutex     sync.Mutex
	templates map[templateKey]template
}

// templateKey is the cache key of a prepared MongoDB data directory. Only a database with setup programs has the fields
// setup and database.
type templateKey struct {
	setup, database string
	start           time.Time
}

func keyOf(spec store.Spec) templateKey {
	key := templateKey{start: spec.Scenario.ClockOf().Start}
	if len(spec.Setup) > 0 {
		key.setup, key.database = spec.SetupKey, spec.Name
	}
	return key
}

type template struct {
	data string // a directory
	oplog
}

func (d *driver) templateOf(spec store.Spec) (template, bool) {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	made, found := d.templates[keyOf(spec)]
	return made, found
}

func (d *driver) Prepare(ctx context.Context, spec store.Spec) error {
	if _, found := d.templateOf(spec); found {
		return nil
	}
	return d.Seed(ctx, spec, func(store.Store) error { return nil })
}

// Seed implements store.Seeder.
func (d *driver) Seed(ctx context.Context, spec store.Spec, fill func(store.Store) error) (err error) {
	s, err := d.start(ctx, spec, template{oplog: oplog{documents: map[documentID]any{}}})
	if err != nil {
		return fmt.Errorf("database %s: %w", spec.Name, err)
	}
	defer func() { err = errors.Join(err, s.Crash(context.WithoutCancel(ctx))) }()
	if err := fill(s); err != nil {
		return err
	}
	if _, err := s.Effects(ctx, 0); err != nil { // it then knows all documents
		return err
	}
	s.effects = nil
	if err := s.shutDown(ctx); err != nil {
		return err
	}
	d.mutex.Lock()
	defer d.mutex.Unlock()
	d.templates[keyOf(spec)] = template{data: s.data(), oplog: s.oplog}
	return nil
}

func (d *driver) Start(ctx context.Context, spec store.Spec) (store.Store, error) {
	from, _ := d.templateOf(spec) // Prepare has made it
	return d.start(ctx, spec, from)
}

func (d *driver) start(ctx context.Context, spec store.Spec, from template) (*server, error) {
	child, err := d.NewChild(ctx, spec)
	if err != nil {
		return nil, err
	}
	s := &server{Child: child, spec: spec, oplog: from.oplog, sessions: map[string]*session{}}
	s.documents = maps.Clone(from.documents)
	if from.data == "" {
		err = os.Mkdir(s.data(), 0o700)
	} else {
		err = os.CopyFS(s.data(), os.DirFS(from.data))
	}
	if err == nil {
		err = store.AsServerError(ctx, spec.Kind.Name, s.Restart(ctx))
	}
	if err != nil {
		return nil, errors.Join(err, s.Close(context.WithoutCancel(ctx)))
	}
	return s, nil
}
