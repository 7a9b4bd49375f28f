package mongodb

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"go.mongodb.org/mongo-driver/v2/bson"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
)

// oplog tails the server's oplog. Updates are logged as diffs, so it also keeps a copy of every document.
type oplog struct {
	position  bson.Timestamp
	documents map[documentID]any // plain values, which never change
	effects   []history.Effect
}

type documentID struct{ namespace, id string }

func (s *server) Effects(ctx context.Context, after int) ([]history.Effect, error) {
	s.reading.Lock()
	defer s.reading.Unlock()
	// From the end, as a read from the start waits until the newest entry is on the disk.
	entries, err := s.find(ctx, "local", bson.D{{Key: "find", Value: "oplog.rs"},
		{Key: "filter", Value: bson.M{"ts": bson.M{"$gt": s.position}}}, {Key: "sort", Value: bson.M{"$natural": -1}}})
	if err != nil {
		entries = nil
	}
	for _, entry := range slices.Backward(entries) {
		s.position.T, s.position.I = entry.Lookup("ts").Timestamp()
		model := history.Effect{
			Place:       s.spec.Name,
			Kind:        history.RowEffect,
			Transaction: 1,
			Committed:   entry.Lookup("wall").Time().UTC(),
			Roughly:     true,
		}
		if len(s.effects) > 0 {
			model.Transaction += s.effects[len(s.effects)-1].Transaction
		}
		s.apply(entry, model)
	}
	isEarlier := func(e history.Effect) bool { return e.Transaction <= after }
	return items.Without(s.effects, isEarlier), err
}

// apply records the document changes of an oplog entry as history.Effect values. model supplies their common fields,
// such as the transaction number.
func (o *oplog) apply(entry bson.Raw, model history.Effect) {
	namespace := textAt(entry, "ns")
	database, _, _ := strings.Cut(namespace, ".")
	content, _ := entry.Lookup("o").DocumentOK()
	each := func(isMeant func(namespace string) bool, do func(documentID)) {
		ids := slices.DeleteFunc(slices.Collect(maps.Keys(o.documents)), func(id documentID) bool {
			return !isMeant(id.namespace)
		})
		slices.SortFunc(ids, func(a, b documentID) int { return strings.Compare(a.namespace+a.id, b.namespace+b.id) })
		for _, id := range ids {
			do(id)
		}
	}
	remove := func(id documentID) { o.set(id, nil, model) }
	switch kind := textAt(entry, "op"); {
	case kind == "i":
		o.set(idOf(namespace, content.Lookup("_id")), plainDocument(content), model)
	case kind == "d":
		remove(idOf(namespace, content.Lookup("_id")))
	case kind == "u" && has(content, "diff") && has(content, "$v"):
		id := idOf(namespace, entry.Lookup("o2", "_id"))
		o.set(id, patched(o.documents[id], plainDocument(content.Lookup("diff").Document())), model)
	case kind == "u":
		o.set(idOf(namespace, entry.Lookup("o2", "_id")), plainDocument(content), model)
	case kind != "c":
	case has(content, "applyOps"): // a transaction
		for _, inner := range documentsAt(content, "applyOps") {
			o.apply(inner, model)
		}
	case has(content, "drop"):
		each(func(other string) bool { return other == database+"."+textAt(content, "drop") }, remove)
	case has(content, "renameCollection"):
		each(func(other string) bool { return other == textAt(content, "to") }, remove)
		each(func(other string) bool { return other == textAt(content, "renameCollection") }, func(id documentID) {
			o.set(documentID{textAt(content, "to"), id.id}, o.documents[id], model)
			remove(id)
		})
	}
}

func idOf(namespace string, id bson.RawValue) documentID {
	if text, ok := plain(id).(string); ok {
		return documentID{namespace, text}
	}
	text, _ := json.Marshal(plain(id)) // it is a plain value
	return documentID{namespace, string(text)}
}

// set updates the cached copy of a document, or deletes it if value is nil, and records the change using e as a
// template. It ignores system databases.
func (o *oplog) set(id documentID, value any, e history.Effect) {
	database, collection, _ := strings.Cut(id.namespace, ".")
	if database == "admin" || database == "config" || database == "local" {
		return
	}
	e.Object, e.ID, e.Before, e.After = collection, id.id, o.documents[id], value
	o.effects, o.documents[id] = append(o.effects, e), value
	if value == nil {
		delete(o.documents, id)
	}
}

// patched returns a copy of a document or array with an oplog update diff applied. For the diff format, see MongoDB's
// src/mongo/db/update/document_diff_serialization.h.
func patched(value any, diff map[string]any) any {
	if diff["a"] == true {
		old, _ := value.([]any)
		list := slices.Clone(old)
		if length, err := strconv.Atoi(fmt.Sprint(diff["l"])); err == nil {
			list = append(list, make([]any, length)...)[:length]
		}
		for key, change := range diff {
			index, err := strconv.Atoi(key[1:])
			if err != nil {
				continue
			}
			list = append(list, make([]any, max(0, index+1-len(list)))...)
			if inner, _ := change.(map[string]any); key[0] == 's' {
				change = patched(list[index], inner)
			}
			list[index] = change
		}
		return list
	}
	fields := map[string]any{}
	old, _ := value.(map[string]any)
	maps.Copy(fields, old)
	for _, key := range slices.Sorted(maps.Keys(diff)) {
		switch inner, _ := diff[key].(map[string]any); key {
		case "d":
			maps.DeleteFunc(fields, func(name string, _ any) bool { return inner[name] != nil })
		case "i", "u":
			maps.Copy(fields, inner)
		default:
			fields[key[1:]] = patched(fields[key[1:]], inner)
		}
	}
	return fields
}
