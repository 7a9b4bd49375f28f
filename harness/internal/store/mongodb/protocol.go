package mongodb

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/json"
	"hash/crc32"
	"slices"
	"strings"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/x/mongo/driver/wiremessage"

	"lostreply/harness/history"
	"lostreply/harness/internal/proxy"
	"lostreply/harness/internal/store"
	"lostreply/harness/internal/store/scram"
)

// protocol implements proxy.Protocol for one MongoDB connection.
type protocol struct {
	*server
	address string // at which the worker has reached the server
	doubts  *store.EventGaps
	login   scram.Login
	pending []pendingRequest // the requests without a reply, the oldest first
	last    message
}

type pendingRequest struct {
	message
	// answer replaces the server's reply. It is empty, and not nil, if the worker expects none.
	answer []byte
}

// session tracks the latest txnNumber of a MongoDB logical session, and whether that transaction or retryable write has
// changed data and completed.
type session struct {
	number           int64
	hasWritten, done bool
}

func (*protocol) Server() string { return Kind.Name }

// Waits implements proxy.Waiter.
func (p *protocol) Waits() bool { return len(p.pending) > 0 && isBlocking(p.pending[0].body) }

func isBlocking(command bson.Raw) bool { return verbOf(command) == "getmore" }

func verbOf(command bson.Raw) string {
	first, err := command.IndexErr(0)
	if err != nil {
		return ""
	}
	return strings.ToLower(first.Key())
}

var (
	reads  = []string{"aggregate", "count", "distinct", "find", "getmore"}
	writes = []string{"bulkwrite", "delete", "findandmodify", "insert", "update"}
	upkeep = []string{
		"buildinfo",
		"endsessions",
		"getparameter",
		"hello",
		"ismaster",
		"killcursors",
		"listcollections",
		"listdatabases",
		"listindexes",
		"logout",
		"ping",
	}
	endings = map[string]string{"committransaction": history.CommitName, "aborttransaction": "rollback"}
)

func isRead(command bson.Raw) bool {
	return slices.Contains(reads, verbOf(command)) &&
		!slices.ContainsFunc(documentsAt(command, "pipeline"), func(stage bson.Raw) bool {
			return has(stage, "$out") || has(stage, "$merge")
		})
}

func isInTransaction(command bson.Raw) bool { return has(command, "autocommit") }

// sessionOf returns the tracked state for a command's logical session and txnNumber. A command without a txnNumber gets
// an empty, untracked state.
func (p *protocol) sessionOf(command bson.Raw) *session {
	id, number := command.Lookup("lsid").String(), numberAt(command, "txnNumber")
	if !has(command, "txnNumber") {
		return &session{}
	}
	if known := p.sessions[id]; known == nil || known.number != number {
		p.sessions[id] = &session{number: number}
	}
	return p.sessions[id]
}

func (p *protocol) Request(data []byte) (proxy.Request, int, error) {
	size := frameSize(data)
	if size == 0 {
		return proxy.Request{}, 0, nil
	}
	m, err := readMessage(bytes.Clone(data[:size]))
	if err != nil {
		return proxy.Request{}, 0, err
	}
	p.mutex.Lock()
	defer p.mutex.Unlock()
	described, a := p.describe(m), pendingRequest{message: m}
	if answer := p.logIn(m.body); answer != nil {
		described, a.answer = proxy.Request{NoEvent: true, Replacement: ping(m)}, replyTo(m, answer)
	} else if m.flags != 0 { // force exactly one response, which shows when an unacknowledged write is done
		described.Replacement = bytes.Clone(data[:size])
		binary.LittleEndian.PutUint32(described.Replacement[headSize:], uint32(m.flags&wiremessage.ChecksumPresent))
		if m.flags&wiremessage.MoreToCome != 0 {
			described.OneWay, a.answer = true, []byte{}
		}
	}
	described.Replies, p.pending, p.last = 1, append(p.pending, a), m
	return described, size, nil
}

func ping(m message) []byte {
	return message{id: m.id, code: opMessage}.with(bson.D{{Key: "ping", Value: 1}, {Key: "$db", Value: "admin"}})
}

func replyTo(m message, body any) []byte { return message{answers: m.id, code: opMessage}.with(body) }

func (p *protocol) describe(m message) proxy.Request {
	verb := verbOf(m.body)
	if m.code != opMessage || verb == "" || slices.Contains(upkeep, verb) {
		return proxy.Request{NoEvent: true}
	}
	collection, _ := m.body.Index(0).Value().StringValueOK()
	if infos := slices.Concat(m.documents, documentsAt(m.body, "nsInfo")); verb == "bulkwrite" && len(infos) > 0 {
		_, collection, _ = strings.Cut(
			textAt(infos[max(0, slices.IndexFunc(infos, func(d bson.Raw) bool { return has(d, "ns") }))], "ns"),
			".",
		)
	}
	described := proxy.Request{
		Command: history.Command{
			Verb:   verb,
			Object: cmp.Or(collection, textAt(m.body, "collection")),
		},
		Aliases: []string{verb},
		Raw:     text{m},
	}
	// A driver uses any pooled connection for each command, and a new one to retry a commit.
	if has(m.body, "lsid") {
		described.Session = crc32.ChecksumIEEE(m.body.Lookup("lsid").Value)
	}
	session := p.sessionOf(m.body)
	switch ending := endings[verb]; {
	case isRead(m.body):
		described.Access, described.Blocking = history.Reads, isBlocking(m.body)
	case ending == history.CommitName && session.hasWritten:
		described.Verb, described.SQL = ending, &proxy.SQL{Names: []string{ending}}
	case ending != "":
		described.Verb, described.SQL = ending, &proxy.SQL{
			Idle:      !session.hasWritten,
			RollsBack: ending != history.CommitName,
		}
	case slices.Contains(writes, verb):
		described.Access, described.SQL = history.Changes, &proxy.SQL{Writes: []string{described.Object}}
	}
	if session.done {
		described.Story = "sends " + described.Label() + " again, and MongoDB ignores the repeat"
	}
	return described
}

// text formats a MongoDB message as JSON for reports, omitting metadata such as lsid and $clusterTime.
type text struct{ message }

func (t text) String() string {
	fields := plainDocument(t.body)
	for _, key := range []string{
		"$clusterTime", "$db", "$readPreference", "electionId", "lsid",
		"opTime", "operationTime", "readConcern", "txnNumber",
	} {
		delete(fields, key)
	}
	all := []any{fields}
	for _, each := range t.documents {
		all = append(all, plainDocument(each))
	}
	encoded, _ := json.Marshal(all) // these are plain values
	return history.Truncate(encoded[1:len(encoded)-1], history.MaxShownBytes)
}

func (p *protocol) Reply(data []byte, _ *proxy.Request) (reply proxy.Reply, size int, err error) {
	if size = frameSize(data); size == 0 {
		return reply, 0, nil
	}
	m, err := readMessage(bytes.Clone(data[:size]))
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if err != nil || len(p.pending) == 0 {
		return reply, size, err
	}
	a := p.pending[0]
	p.pending = p.pending[1:]
	verb, session := verbOf(a.body), p.sessionOf(a.body)
	reply = proxy.Reply{Replacement: a.answer, Error: errorOf(m.body), Raw: text{m}}
	// An error ends a transaction.
	reply.InTransaction = isInTransaction(a.body) && endings[verb] == "" && reply.Error == ""
	switch {
	case has(m.body, "maxWireVersion"):
		reply.Replacement = m.with(p.hello(a.body, m.body))
	case reply.Error != "": // its text may have a number that is new each time
		reply.Raw = history.RawText(reply.Error)
	case isRead(a.body):
		reply.Idle = has(m.body, "cursor") && len(batchOf(m.body)) == 0
	case endings[verb] != "":
		reply.Idle, session.done = !session.hasWritten, endings[verb] == history.CommitName
	case slices.Contains(writes, verb):
		changed := numberAt(m.body, "n") + numberAt(m.body, "lastErrorObject", "n")
		reply.Idle = changed == 0 && verb != "bulkwrite" && a.answer == nil
		reply.EmptyWrite = reply.Idle
		session.hasWritten, session.done = session.hasWritten || !reply.Idle, !reply.InTransaction
	}
	return reply, size, nil
}

// errorCodes maps the names of MongoDB's retryable errors to their codes. All except WriteConflict tell the driver to
// select another server.
var errorCodes = map[string]int32{
	"WriteConflict":                   112,
	"HostUnreachable":                 6,
	"NetworkTimeout":                  89,
	"ShutdownInProgress":              91,
	"PrimarySteppedDown":              189,
	"NotWritablePrimary":              10107,
	"InterruptedAtShutdown":           11600,
	"InterruptedDueToReplStateChange": 11602,
}

// Failure builds an error response to the latest request, such as WriteConflict, with the error labels that MongoDB
// would add. Instead of the request, the server receives a ping, or abortTransaction if the error aborts an open
// transaction.
func (p *protocol) Failure(name string, _ *proxy.Request) (errorReply, substitute []byte) {
	const unknownError = 8
	m, code, labels := p.last, errorCodes[name], bson.A{}
	isLast := endings[verbOf(m.body)] != ""
	substitute = ping(m)
	switch {
	case code != 0 && isInTransaction(m.body) && (!isLast || name == "WriteConflict"):
		labels = bson.A{"TransientTransactionError"}
	case code != 0 && name != "WriteConflict" && has(m.body, "txnNumber"):
		labels = bson.A{"RetryableWriteError"}
	}
	if isInTransaction(m.body) && (!isLast || name == "WriteConflict") {
		substitute = message{id: m.id, code: opMessage}.with(bson.D{
			{Key: "abortTransaction", Value: 1},
			{Key: "lsid", Value: m.body.Lookup("lsid")},
			{
				Key:   "txnNumber",
				Value: m.body.Lookup("txnNumber"),
			},
			{Key: "autocommit", Value: false},
			// By default, the server would wait for its journal, and so for a clock that stands still during a fault.
			{Key: "writeConcern", Value: bson.M{"w": 1}},
			{Key: "$db", Value: "admin"},
		})
	}
	errorReply = replyTo(m, bson.M{
		"ok": 0, "code": cmp.Or(code, unknownError), "codeName": name, "errorLabels": labels,
		"errmsg": "lostreply: this request fails with " + name + ", as the scenario says",
	})
	if m.flags&wiremessage.MoreToCome != 0 {
		errorReply = []byte{}
	}
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.pending[len(p.pending)-1].message = message{body: marshal(bson.M{})} // the reply says nothing about the request
	return errorReply, substitute
}
