package kafka

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"net"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"lostreply/harness/history"
	"lostreply/harness/internal/proxy"
	"lostreply/harness/internal/store"
)

// protocol implements proxy.Protocol for one Kafka connection.
//
// Most fetches return nothing, so a fetch is recorded, and can receive a fault, only when its response contains
// records.
type protocol struct {
	*broker
	address      string // at which the worker has reached the broker
	doubts       *store.EventGaps
	isFirstStart bool // of the worker
	login        login
	pending      map[int32]pendingRequest // the requests without a reply, by correlation id
	last         pendingRequest
}

type pendingRequest struct {
	kmsg.Request
	id int32
	// answer replaces the broker's reply. It is empty, and not nil, if the worker expects none.
	answer []byte
}

// newestVersions caps the API versions advertised to clients at the last ones that identify topics by name rather than
// by ID.
var newestVersions = map[kmsg.Key]int16{
	kmsg.Produce:         12,
	kmsg.Fetch:           12,
	kmsg.OffsetCommit:    9,
	kmsg.OffsetFetch:     9,
	kmsg.TxnOffsetCommit: 5,
}

func (*protocol) Server() string { return Kind.Name }

// Waits implements proxy.Waiter.
func (p *protocol) Waits() bool {
	for _, each := range p.pending {
		if key := kmsg.Key(each.Key()); key == kmsg.Fetch || key == kmsg.JoinGroup || key == kmsg.SyncGroup {
			return true
		}
	}
	return false
}

// noopRequest returns a request without side effects, whose response keeps a position in the response order.
func noopRequest(id int32) []byte { return writeRequest(&kmsg.ApiVersionsRequest{}, id) }

func (p *protocol) Request(data []byte) (proxy.Request, int, error) {
	size := frameSize(data)
	if size == 0 {
		return proxy.Request{}, 0, nil
	}
	p.mutex.Lock()
	defer p.mutex.Unlock()
	a, err := p.readOrLogIn(bytes.Clone(data[:size]))
	if err != nil {
		return proxy.Request{}, 0, err
	}
	described := proxy.Request{NoEvent: true}
	switch request := a.Request.(type) {
	case *kmsg.ProduceRequest:
		described = p.describeProduce(request)
		if request.Acks == 0 { // the reply marks when the broker has it
			request.Acks, a.answer, described.OneWay = 1, []byte{}, true
			described.Replacement = writeRequest(request, a.id)
		}
	case *kmsg.OffsetCommitRequest:
		if len(request.Topics) > 0 {
			described = event("commit-offsets", request.Topics[0].Topic, history.Acknowledges)
			described.Raw = history.RawText(strconv.FormatInt(request.Topics[0].Partitions[0].Offset, 10))
		}
	case *kmsg.EndTxnRequest:
		described = proxy.Request{
			Command: history.Command{Verb: "abort-transaction"},
			Access:  history.Configures,
			Story:   "aborts its transaction in Kafka",
		}
		if request.Commit {
			described.Verb, described.Access = "commit-transaction", history.Changes
			described.Story = "commits its transaction in Kafka"
		}
	}
	if a.answer != nil && described.NoEvent {
		described.Replacement = noopRequest(a.id)
	}
	if a.Key() != kmsg.Fetch.Int16() {
		described.Replies, described.Key = 1, keyOf(a.id)
	}
	p.pending[a.id], p.last = a, a
	return described, size, nil
}

func keyOf(id int32) uint64 { return uint64(uint32(id)) + 1 }

func event(verb, topic string, handling history.Handling) proxy.Request {
	return proxy.Request{
		Command: history.Command{
			Verb:   verb,
			Object: topic,
		},
		Aliases:  []string{verb},
		Access:   history.Changes,
		Handling: handling,
		Story:    handling.Story(topic),
	}
}

// withBodies returns the request with the records' values as its Raw and Detail text, for reports.
func withBodies(described proxy.Request, records []*kgo.Record) proxy.Request {
	var bodies []string
	for _, each := range records {
		bodies = append(bodies, strings.ToValidUTF8(string(each.Value), "\uFFFD"))
	}
	text := history.Truncate(strings.Join(bodies, "\n"), history.MaxShownBytes)
	described.Raw, described.Detail = history.RawText(text), proxy.DetailOf(text)
	return described
}

// batchID identifies a batch, so that the broker can deduplicate an idempotent producer's retries.
type batchID struct {
	partition
	producer int64
	epoch    int16
	sequence int32
}

// batchesOf returns the records in a produce request, and the IDs of the batches that come from an idempotent producer.
func batchesOf(request *kmsg.ProduceRequest) (records []*kgo.Record, ids []batchID) {
	for _, topic := range request.Topics {
		for _, each := range topic.Partitions {
			own, _, _ := recordsOf(topic.Topic, &kmsg.FetchResponseTopicPartition{RecordBatches: each.Records}, 0)
			records = append(records, own...)
			var batch kmsg.RecordBatch
			if batch.ReadFrom(each.Records) == nil && batch.ProducerID >= 0 {
				ids = append(
					ids,
					batchID{
						partition{topic.Topic, each.Partition},
						batch.ProducerID,
						batch.ProducerEpoch,
						batch.FirstSequence,
					},
				)
			}
		}
	}
	return records, ids
}

func (p *protocol) describeProduce(request *kmsg.ProduceRequest) proxy.Request {
	if len(request.Topics) == 0 {
		return proxy.Request{NoEvent: true}
	}
	records, ids := batchesOf(request)
	byName := func(x, y kmsg.ProduceRequestTopic) int { return strings.Compare(x.Topic, y.Topic) }
	topic := slices.MinFunc(request.Topics, byName).Topic
	described := withBodies(event("produce", topic, history.Publishes), records)
	if len(ids) > 0 && !slices.ContainsFunc(ids, func(id batchID) bool { return !p.accepted[id] }) {
		described.Story = "sends the same message to " + topic + ", and Kafka ignores the repeat"
	}
	return described
}

func (p *protocol) Reply(data []byte, _ *proxy.Request) (reply proxy.Reply, size int, err error) {
	if size = frameSize(data); size == 0 {
		return reply, 0, nil
	}
	if size < 8 {
		return reply, 0, errors.New("a reply has no correlation id")
	}
	p.mutex.Lock()
	defer p.mutex.Unlock()
	id := int32(binary.BigEndian.Uint32(data[4:]))
	a, isKnown := p.pending[id]
	delete(p.pending, id)
	reply.Key, reply.Replacement = keyOf(id), a.answer
	if !isKnown || a.answer != nil {
		return reply, size, nil
	}
	response, err := readResponse(bytes.Clone(data[:size]), a.Request)
	if err != nil { // as when the broker answers a newer client with an older version
		reply.Pushed = a.Key() == kmsg.Fetch.Int16()
		return reply, size, nil
	}
	switch request := a.Request.(type) {
	case *kmsg.FetchRequest:
		reply.Pushed, reply.Event = true, delivery(response.(*kmsg.FetchResponse))
	case *kmsg.ProduceRequest:
		reply.Error, reply.InTransaction = errorOf(response), request.TransactionID != nil
		_, ids := batchesOf(request)
		for _, id := range ids {
			p.accepted[id] = p.accepted[id] || reply.Error == ""
		}
	case *kmsg.OffsetCommitRequest:
		reply.Error = errorOf(response)
		reply.Idle = reply.Error == "" && !p.noteCommit(request) // Java commits the same offsets every few seconds
	case *kmsg.EndTxnRequest:
		reply.Error = errorOf(response)
	default:
		if p.rewrite(a.Request, response) {
			reply.Replacement = writeResponse(response, id)
		}
	}
	return reply, size, nil
}

// delivery describes the records in a fetch response as a "fetch" request to record. It returns nil if there are no
// records.
func delivery(response *kmsg.FetchResponse) *proxy.Request {
	var all []*kgo.Record
	for _, topic := range response.Topics {
		for i := range topic.Partitions {
			records, _, _ := recordsOf(topic.Topic, &topic.Partitions[i], 0)
			all = append(all, records...)
		}
	}
	if len(all) == 0 {
		return nil
	}
	slices.SortStableFunc(all, func(x, y *kgo.Record) int { return strings.Compare(x.Topic, y.Topic) })
	return new(withBodies(event("fetch", all[0].Topic, history.Receives), all))
}

// rewrite edits a response, for example its broker addresses, so that the worker keeps using the proxy. It reports
// whether it may have changed anything.
func (p *protocol) rewrite(request kmsg.Request, response kmsg.Response) bool {
	host, text, _ := net.SplitHostPort(p.address)
	number, _ := strconv.Atoi(text)
	port := int32(number)
	switch r := response.(type) {
	case *kmsg.ApiVersionsResponse:
		for i, each := range r.ApiKeys {
			r.ApiKeys[i].MaxVersion = min(
				each.MaxVersion,
				cmp.Or(newestVersions[kmsg.Key(each.ApiKey)], each.MaxVersion),
			)
			if each.ApiKey == kmsg.SASLHandshake.Int16() { // librdkafka looks for this version
				r.ApiKeys[i].MinVersion = 0
			}
		}
	case *kmsg.MetadataResponse:
		for i := range r.Brokers {
			r.Brokers[i].Host, r.Brokers[i].Port = host, port
		}
	case *kmsg.DescribeClusterResponse:
		for i := range r.Brokers {
			r.Brokers[i].Host, r.Brokers[i].Port = host, port
		}
	case *kmsg.FindCoordinatorResponse:
		r.Host, r.Port = host, port
		for i := range r.Coordinators {
			r.Coordinators[i].Host, r.Coordinators[i].Port = host, port
		}
	case *kmsg.OffsetFetchResponse:
		for _, topic := range r.Topics {
			for i := range topic.Partitions {
				p.beginAtStart(request.(*kmsg.OffsetFetchRequest).Group, topic.Topic, &topic.Partitions[i].Offset)
			}
		}
		for _, group := range r.Groups {
			for _, topic := range group.Topics {
				for i := range topic.Partitions {
					p.beginAtStart(group.Group, topic.Topic, &topic.Partitions[i].Offset)
				}
			}
		}
	default:
		return false
	}
	return true
}

// beginAtStart records that a group consumes a topic. In production the group would predate the run's records, so
// without a committed offset it starts at the first record, regardless of auto.offset.reset. A group that only a
// restarted worker uses counts as new.
func (p *protocol) beginAtStart(group, topic string, offset *int64) {
	if p.readers[topic] == nil {
		p.readers[topic] = map[string]bool{}
	}
	p.readers[topic][group], p.oldGroups[group] = true, p.oldGroups[group] || p.isFirstStart
	if p.oldGroups[group] {
		*offset = max(*offset, 0)
	}
}

// errorOf returns the name of the first error code in a response. Each response type stores its codes in different
// fields.
func errorOf(response kmsg.Response) string {
	var find func(v reflect.Value) int16
	find = func(v reflect.Value) (code int16) {
		if field := v.FieldByName("ErrorCode"); field.IsValid() {
			code = int16(field.Int())
		}
		for _, name := range []string{"Topics", "Partitions"} {
			for i := 0; v.FieldByName(name).IsValid() && i < v.FieldByName(name).Len(); i++ {
				code = cmp.Or(code, find(v.FieldByName(name).Index(i)))
			}
		}
		return code
	}
	if err := kerr.TypedErrorForCode(find(reflect.ValueOf(response).Elem())); err != nil {
		return err.Message
	}
	return ""
}

// Failure builds an error response to the latest request, and a no-op to send to the broker instead. name is a Kafka
// error such as NOT_ENOUGH_REPLICAS, and applies to every partition.
func (p *protocol) Failure(name string, _ *proxy.Request) (errorReply, substitute []byte) {
	const lastCode = 200
	code := kerr.UnknownServerError.Code
	for each := int16(1); each < lastCode; each++ {
		if kerr.TypedErrorForCode(each).Message == name && name != kerr.UnknownServerError.Message {
			code = each
		}
	}
	response := p.last.ResponseKind()
	switch r := response.(type) {
	case *kmsg.ProduceResponse:
		for _, topic := range p.last.Request.(*kmsg.ProduceRequest).Topics {
			failed := kmsg.ProduceResponseTopic{Topic: topic.Topic}
			for _, each := range topic.Partitions {
				failed.Partitions = append(failed.Partitions,
					kmsg.ProduceResponseTopicPartition{Partition: each.Partition, ErrorCode: code, BaseOffset: -1})
			}
			r.Topics = append(r.Topics, failed)
		}
	case *kmsg.OffsetCommitResponse:
		for _, topic := range p.last.Request.(*kmsg.OffsetCommitRequest).Topics {
			failed := kmsg.OffsetCommitResponseTopic{Topic: topic.Topic}
			for _, each := range topic.Partitions {
				failed.Partitions = append(failed.Partitions,
					kmsg.OffsetCommitResponseTopicPartition{Partition: each.Partition, ErrorCode: code})
			}
			r.Topics = append(r.Topics, failed)
		}
	case *kmsg.EndTxnResponse:
		r.ErrorCode = code
	}
	errorReply = writeResponse(response, p.last.id)
	if p.last.answer != nil {
		errorReply = p.last.answer
	}
	p.mutex.Lock()
	defer p.mutex.Unlock()
	delete(p.pending, p.last.id)
	return errorReply, noopRequest(p.last.id)
}
