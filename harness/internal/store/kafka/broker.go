package kafka

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"math"
	"slices"
	"strings"
	"sync"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"lostreply/harness/check"
	"lostreply/harness/history"
	"lostreply/harness/internal/proxy"
	"lostreply/harness/internal/store"
)

// broker is the Kafka store of one run.
//
// Its effects are the records visible to a read_committed consumer. Kafka retains consumed records, but here a record
// counts as removed once every group that reads its topic has committed a later offset. So a topic behaves like a
// queue.
type broker struct {
	*server
	spec store.Spec

	mutex     sync.Mutex                 // guards the fields below, and the protocols
	readers   map[string]map[string]bool // by topic, the groups that have fetched offsets
	oldGroups map[string]bool            // see protocol.beginAtStart
	records   map[partition][]*record
	log       store.Messages
	committed map[string]map[partition]int64 // by group, as the proxies have seen it
	undo      *kmsg.OffsetCommitRequest      // reverts the last effective offset commit
	accepted  map[batchID]bool
}

var _ store.Rebalancer = (*broker)(nil)

type partition struct {
	topic  string
	number int32
}

type record struct {
	offset int64
	body   string
	effect int // its number in the log; 0 while it is gone
}

func (b *broker) Listen(ctx context.Context, client store.Client) (store.Listener, error) {
	doubts := &store.EventGaps{}
	return store.Forward(ctx, b.spec, client, store.Upstream{
		Scheme: "kafka", Dial: b.dial, EventGaps: doubts,
		Protocol: func(address string) proxy.Protocol {
			return &protocol{
				broker:       b,
				address:      address,
				doubts:       doubts,
				isFirstStart: client.Incarnation <= 1,
				pending:      map[int32]pendingRequest{},
			}
		},
	}), nil
}

// recordsOf returns the records in a fetch response, excluding aborted transactions, and the next offset to fetch.
func recordsOf(topic string, fetched *kmsg.FetchResponseTopicPartition, from int64) ([]*kgo.Record, int64, error) {
	part, next := kgo.ProcessFetchPartition(kgo.ProcessFetchPartitionOpts{
		Offset: from, IsolationLevel: kgo.ReadCommitted(), Topic: topic, Partition: fetched.Partition,
	}, fetched, decompressor, nil)
	return part.Records, next, part.Err
}

var decompressor = kgo.DefaultDecompressor()

// read fetches a partition's new records from Kafka, and records each as an enqueued message in b.log.
func (b *broker) read(ctx context.Context, p partition) error {
	var from int64
	if known := b.records[p]; len(known) > 0 {
		from = known[len(known)-1].offset + 1
	}
	for {
		wanted := kmsg.NewFetchRequestTopicPartition()
		wanted.Partition, wanted.FetchOffset, wanted.PartitionMaxBytes = p.number, from, math.MaxInt32
		request := kmsg.NewPtrFetchRequest()
		request.Version, request.IsolationLevel = 11, 1
		request.Topics = []kmsg.FetchRequestTopic{
			{Topic: p.topic, Partitions: []kmsg.FetchRequestTopicPartition{wanted}},
		}
		reply, err := call[*kmsg.FetchResponse](ctx, b.server, request)
		if err != nil || len(reply.Topics) == 0 {
			return err
		}
		records, next, err := recordsOf(p.topic, &reply.Topics[0].Partitions[0], from)
		for _, each := range records {
			body := string(each.Value)
			b.records[p] = append(b.records[p], &record{each.Offset, body, b.log.Add(p.topic, body, false)})
		}
		if next <= from || err != nil {
			return err
		}
		from = next
	}
}

// offsetsOf returns the offsets that a group has committed.
func (b *broker) offsetsOf(ctx context.Context, group string) (map[partition]int64, error) {
	reply, err := call[*kmsg.OffsetFetchResponse](ctx, b.server, &kmsg.OffsetFetchRequest{Version: 5, Group: group})
	if err != nil {
		return nil, err
	}
	offsets := map[partition]int64{}
	for _, topic := range reply.Topics {
		for _, each := range topic.Partitions {
			offsets[partition{topic.Topic, each.Partition}] = each.Offset
		}
	}
	if reply.ErrorCode == kerr.GroupIDNotFound.Code {
		return nil, nil
	}
	return offsets, kerr.ErrorForCode(reply.ErrorCode)
}

// syncEffects updates the effect log from the broker's topics and offsets.
func (b *broker) syncEffects(ctx context.Context) error {
	metadata, err := call[*kmsg.MetadataResponse](ctx, b.server, &kmsg.MetadataRequest{Version: 5})
	if err != nil {
		return err
	}
	slices.SortFunc(metadata.Topics, func(x, y kmsg.MetadataResponseTopic) int {
		return strings.Compare(*x.Topic, *y.Topic)
	})
	for _, topic := range metadata.Topics {
		if topic.IsInternal {
			continue
		}
		var groups []map[partition]int64
		for group := range b.readers[*topic.Topic] {
			offsets, offsetsErr := b.offsetsOf(ctx, group)
			groups, err = append(groups, offsets), cmp.Or(err, offsetsErr)
		}
		for number := range int32(len(topic.Partitions)) {
			p := partition{*topic.Topic, number}
			if err = cmp.Or(err, b.read(ctx, p)); err != nil {
				return err
			}
			for _, r := range b.records[p] {
				isGone := len(groups) > 0 &&
					!slices.ContainsFunc(groups, func(offsets map[partition]int64) bool {
						return offsets[p] <= r.offset
					})
				if isGone && r.effect != 0 {
					b.log.Remove(r.effect)
					r.effect = 0
				} else if !isGone && r.effect == 0 {
					r.effect = b.log.Add(p.topic, r.body, false)
				}
			}
		}
	}
	return nil
}

func (b *broker) Effects(ctx context.Context, after int) ([]history.Effect, error) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	err := b.syncEffects(ctx)
	return b.log.After(after), err
}

func (b *broker) Query(ctx context.Context, query ...string) (check.Table, error) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	err := b.syncEffects(ctx)
	return b.log.Remaining(query[0]), err
}

// Redeliver simulates a rebalance just before the last offset commit, so that its records are consumed again.
func (b *broker) Redeliver(ctx context.Context) (bool, error) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	undo := b.undo
	if b.undo = nil; undo == nil {
		return false, nil
	}
	reply, err := call[*kmsg.OffsetCommitResponse](ctx, b.server, undo)
	if err != nil || errorOf(reply) != "" { // its member has left
		return false, err
	}
	b.noteCommit(undo)
	b.undo = nil
	_, err = b.evict(ctx, undo.Group)
	return true, err
}

// Reorder does nothing, as a partition keeps its order.
func (*broker) Reorder(context.Context) (bool, error) { return false, nil }

func (b *broker) Rebalance(ctx context.Context) (done bool, err error) {
	b.mutex.Lock()
	defer b.mutex.Unlock()
	for _, group := range slices.Sorted(maps.Keys(b.oldGroups)) {
		evicted, evictErr := b.evict(ctx, group)
		done, err = done || evicted, errors.Join(err, evictErr)
	}
	return done, err
}

// evict removes the members of a group, as the broker does with one whose heartbeats are late. It reports whether there
// were any.
func (b *broker) evict(ctx context.Context, group string) (bool, error) {
	classic, err := call[*kmsg.DescribeGroupsResponse](
		ctx,
		b.server,
		&kmsg.DescribeGroupsRequest{Version: 4, Groups: []string{group}},
	)
	if err != nil {
		return false, err
	}
	newer, err := call[*kmsg.ConsumerGroupDescribeResponse](
		ctx,
		b.server,
		&kmsg.ConsumerGroupDescribeRequest{Groups: []string{group}},
	)
	if err != nil {
		return false, err
	}
	var requests []kmsg.Request
	for _, member := range classic.Groups[0].Members {
		requests = append(requests, &kmsg.LeaveGroupRequest{Version: 3, Group: group,
			Members: []kmsg.LeaveGroupRequestMember{{MemberID: member.MemberID, InstanceID: member.InstanceID}}})
	}
	for _, member := range newer.Groups[0].Members { // of KIP-848
		requests = append(requests,
			&kmsg.ConsumerGroupHeartbeatRequest{Group: group, MemberID: member.MemberID, MemberEpoch: -1})
	}
	for _, request := range requests {
		_, leaveErr := call[kmsg.Response](ctx, b.server, request)
		err = errors.Join(err, leaveErr)
	}
	return len(requests) > 0, err
}

// noteCommit records a group's committed offsets and how to revert them. It reports whether any offset changed.
func (b *broker) noteCommit(commit *kmsg.OffsetCommitRequest) (hasMoved bool) {
	if b.committed[commit.Group] == nil {
		b.committed[commit.Group] = map[partition]int64{}
	}
	offsets, undo := b.committed[commit.Group], *commit
	undo.Topics = slices.Clone(commit.Topics)
	for i, topic := range commit.Topics {
		undo.Topics[i].Partitions = slices.Clone(topic.Partitions)
		for j, each := range topic.Partitions {
			p := partition{topic.Topic, each.Partition}
			hasMoved = hasMoved || offsets[p] != each.Offset
			undo.Topics[i].Partitions[j].Offset, offsets[p] = offsets[p], each.Offset
		}
	}
	if hasMoved {
		b.undo = &undo
	}
	return hasMoved
}

// Health implements store.Process.
func (b *broker) Health(ctx context.Context) error {
	return store.HealthOf(ctx, b.spec.Kind.Name, b.Group, b.dial)
}
