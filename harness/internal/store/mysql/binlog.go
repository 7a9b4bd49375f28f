package mysql

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// binlog reads a server's binary log: https://mariadb.com/kb/en/2-binlog-event-header. It has only what was committed,
// in that order.
type binlog struct {
	file   int   // how many files have been read to their end; each start of the server begins another
	offset int64 // how much of the next one has been read

	format  []byte // the event that describes the others
	tables  map[uint64]*table
	changes []change // since the last reset
	// redefined is true after a statement in definitions, and irreversible after any other that is not logged as rows.
	redefined, irreversible bool
	gap                     error // why changes may lack something
}

// change is a row insert, update or delete from the binary log. If before and after are both empty, it represents a
// TRUNCATE.
type change struct {
	transaction   int
	serverID      uint32    // see login.setServerID
	date          time.Time // of its statement, in whole seconds
	table         *table
	before, after image
}

// image is a binary log row image, both raw and decoded by column name. It is empty before an insert and after a
// delete.
type image struct {
	bytes  []byte
	values map[string]any
}

// Binary log event types.
const (
	queryEvent     = 2
	formatEvent    = 15
	commitEvent    = 16
	tableEvent     = 19
	insertEvent    = 23
	updateEvent    = 24
	deleteEvent    = 25
	xaPrepareEvent = 38
	beginEvent     = 162
)

// An event's header has its type and its size at these offsets. A file has a magic number before its first event.
const typeOffset, sizeOffset, eventHeaderSize, magicSize = 4, 9, 19, 4

// catchUp reads the transactions that have been added to the log in a directory.
func (b *binlog) catchUp(folder string) {
	path := func(file int) string { return filepath.Join(folder, fmt.Sprintf("log.%06d", file+1)) }
	for {
		_, err := os.Stat(path(b.file + 1)) // first, so that this file is complete if there is a next one
		if readErr := b.readFile(path(b.file)); readErr != nil {
			b.gap = cmp.Or(b.gap, fmt.Errorf("read its binary log: %w", readErr))
		}
		if errors.Is(err, fs.ErrNotExist) || b.gap != nil {
			return
		}
		b.file, b.offset = b.file+1, 0
	}
}

func (b *binlog) readFile(path string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	b.offset = max(b.offset, magicSize)
	size, err := file.Seek(0, io.SeekEnd)
	if err != nil || size < b.offset {
		return cmp.Or(err, errors.New("a worker has reset it"))
	}
	data := make([]byte, size-b.offset)
	if _, err := file.ReadAt(data, b.offset); err != nil {
		return err
	}
	var group [][]byte
	for open := false; len(data) >= eventHeaderSize; {
		size := int(binary.LittleEndian.Uint32(data[sizeOffset:]))
		if size < eventHeaderSize || size > len(data) {
			break // the server is still writing it
		}
		event := data[:size]
		data, group = data[size:], append(group, event)
		switch event[typeOffset] {
		case beginEvent:
			const flagsOffset, standalone = 12, 1 // one statement follows, without a commit
			open = event[eventHeaderSize+flagsOffset]&standalone == 0
		case queryEvent:
			_, text := queryOf(event)
			open = open && text != "COMMIT" && text != "ROLLBACK"
		case commitEvent, xaPrepareEvent:
			open = false
		}
		if !open {
			b.readTransaction(group)
			group = nil
		}
	}
	return nil
}

// queryOf returns the statement in an event, and the database in which it ran.
func queryOf(event []byte) (database, text string) {
	f := &fields{rest: event[eventHeaderSize+8:]} // after the thread and the duration
	nameSize := int(f.uint(1))
	f.next(2)
	f.next(int(f.uint(2)))
	return string(f.next(nameSize + 1)[:nameSize]), string(f.rest)
}

func (b *binlog) readTransaction(events [][]byte) {
	number := 1
	if len(b.changes) > 0 {
		number = b.changes[len(b.changes)-1].transaction + 1
	}
	savepoints := map[string]int{}
	for _, event := range events {
		b.offset += int64(len(event))
		switch f := (&fields{rest: event[eventHeaderSize:]}); event[typeOffset] {
		case formatEvent:
			b.format, b.tables = event, map[uint64]*table{}
		case tableEvent:
			t := readTable(f)
			b.tables[t.id], t.event = t, event
		case insertEvent, updateEvent, deleteEvent:
			b.readRows(event[typeOffset], f, change{transaction: number, date: dateOf(event), serverID: serverIDOf(event)})
		case xaPrepareEvent:
			b.gap = errors.New("a worker has used an XA transaction, whose rows are logged before it commits")
		case queryEvent:
			database, text := queryOf(event)
			b.readStatement(database, text, number, savepoints)
		}
	}
}

// definitions lists the DDL statements after which a server may still be reused, because the cleanup between runs can
// check whether the schema has changed.
var definitions = []string{
	"create database", "create schema", "create table", "alter table", "drop table", "create index", "drop index",
}

// readStatement handles a statement that is not row-logged. savepoints maps each savepoint to len(changes) at its
// creation.
func (b *binlog) readStatement(database, text string, transaction int, savepoints map[string]int) {
	words := strings.Fields(text)
	for _, each := range parse(text) {
		switch name := words[len(words)-1]; {
		case each.Verb == "commit":
		case each.Verb == "savepoint":
			savepoints[name] = len(b.changes)
		case each.Verb == "rollback to": // after a write to a table without transactions, the log keeps what was undone
			b.changes, b.irreversible = b.changes[:savepoints[name]], true
		case each.Verb == "truncate":
			emptied := &table{database: database, name: each.Object}
			if database, name, found := strings.Cut(each.Object, "."); found {
				emptied.database, emptied.name = database, name
			}
			b.changes = append(b.changes, change{transaction: transaction, table: emptied})
		case each.Writes || each.Verb == "rollback":
			b.gap = errors.New("the binary log has a statement instead of its rows: " + each.Label())
		case slices.Contains(definitions, each.Verb):
			b.redefined = true
		default:
			b.irreversible = true
		}
	}
}

// dateOf returns the timestamp in a binary log event's header.
func dateOf(event []byte) time.Time {
	return time.Unix(int64(binary.LittleEndian.Uint32(event)), 0).UTC()
}

func serverIDOf(event []byte) uint32 { return binary.LittleEndian.Uint32(event[typeOffset+1:]) }

func (b *binlog) readRows(kind byte, f *fields, common change) {
	t := b.tables[f.uint(6)]
	f.next(2) // flags
	count := int(f.length())
	images := 1
	if kind == updateEvent { // the row before and after
		images = 2
	}
	for range images {
		if present := f.next(bitmapSize(count)); slices.ContainsFunc(t.columns, func(c column) bool {
			return !hasBit(present, c.index)
		}) {
			b.gap = errors.New("a worker has made the binary log leave columns out, in " + t.name)
			return
		}
	}
	for len(f.rest) > 0 {
		c := common
		c.table = t
		if kind != insertEvent {
			c.before = t.readImage(f)
		}
		if kind != deleteEvent {
			c.after = t.readImage(f)
		}
		switch {
		case f.broken:
			b.gap = errors.New("lostreply can't read the type of a column in " + t.name)
			return
		case t.database == "mysql": // accounts and the like
			b.irreversible = true
		default:
			b.changes = append(b.changes, c)
		}
	}
}

// inverse returns a binary log row event that undoes the change.
func (c change) inverse() []byte {
	const endsStatement, skipsForeignKeys = 1, 2
	event := slices.Clone(c.table.event[:eventHeaderSize+6]) // with the table's number
	event = appendLength(append(event, endsStatement|skipsForeignKeys, 0), len(c.table.columns))
	all := slices.Repeat([]byte{0xff}, bitmapSize(len(c.table.columns)))
	switch {
	case c.before.values == nil:
		event[typeOffset] = deleteEvent
	case c.after.values == nil:
		event[typeOffset] = insertEvent
	default:
		event[typeOffset], all = updateEvent, slices.Repeat(all, 2)
	}
	event = slices.Concat(event, all, c.after.bytes, c.before.bytes)
	binary.LittleEndian.PutUint32(event[sizeOffset:], uint32(len(event)))
	return event
}
