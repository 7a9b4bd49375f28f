package sqs

import (
	"bufio"
	"context"
	"errors"
	"net"
	"net/http"
	"slices"
	"sync"
	"time"

	"lostreply/harness/check"
	"lostreply/harness/history"
	"lostreply/harness/internal/proxy"
	"lostreply/harness/internal/store"
	"lostreply/harness/network"
)

// server is the fake SQS of one run. A long poll is answered by the goroutine that makes a message available, so the
// virtual clock can't advance in between.
type server struct {
	spec store.Spec

	mutex     sync.Mutex // guards the fields below
	queues    map[string]*queue
	byID      map[string]*message // the deleted ones too
	deleted   []*message          // by the last request that deleted any
	log       store.Messages
	open      map[net.Conn]bool // the server's ends of the connections from proxies
	polls     []*poll           // the oldest first
	stopAlarm func() bool
	ahead     time.Duration // see Advance
	down      bool
}

var _ interface {
	store.Broker
	store.Clock
} = (*server)(nil)

// poll is a ReceiveMessage that has no reply yet.
type poll struct {
	*request
	from net.Conn
	end  time.Time
}

var errDown = errors.New("SQS is down")

func (s *server) now() time.Time { return s.spec.Time.Now().Add(s.ahead) }

func (s *server) Listen(ctx context.Context, client store.Client) (store.Listener, error) {
	doubts := &store.EventGaps{}
	return store.Forward(ctx, s.spec, client, store.Upstream{
		Scheme: "http", Dial: s.dial, EventGaps: doubts,
		Protocol: func(string) proxy.Protocol { return &protocol{server: s, doubts: doubts} },
	}), nil
}

func (s *server) dial(context.Context) (net.Conn, error) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.down {
		return nil, errDown
	}
	ours, theirs, err := network.Pair(s.spec.Work)
	if err == nil {
		s.open[ours] = true
		go s.serve(ours)
	}
	return theirs, err
}

func (s *server) serve(c net.Conn) {
	for reader := bufio.NewReader(c); ; {
		req, err := readRequest(reader)
		s.mutex.Lock()
		if err != nil || s.down {
			s.polls = slices.DeleteFunc(s.polls, func(p *poll) bool { return p.from == c })
			delete(s.open, c)
			s.mutex.Unlock()
			_ = c.Close()
			return
		}
		if req.action == receiveAction {
			wait := s.queueOf(req).seconds(req.WaitTimeSeconds, "ReceiveMessageWaitTimeSeconds")
			s.polls = append(s.polls, &poll{req, c, s.now().Add(wait)})
		} else {
			result, refusal := s.do(req)
			// If the proxy has disconnected, the next read fails.
			_, _ = c.Write(req.reply(result, refusal, http.StatusBadRequest))
		}
		s.answerPolls()
		s.mutex.Unlock()
	}
}

// answerPolls replies to the polls that find a message, or whose time is over. It sets an alarm for the others.
func (s *server) answerPolls() {
	if s.stopAlarm != nil {
		s.stopAlarm()
	}
	var changes []time.Time
	now := s.now()
	s.polls = slices.DeleteFunc(s.polls, func(p *poll) (isAnswered bool) {
		found := s.receive(p.request)
		if len(found) > 0 || !p.end.After(now) {
			_, _ = p.from.Write(p.reply(fields{"Messages": found}, nil, 0))
			return true
		}
		return false
	})
	for _, p := range s.polls {
		changes = append(changes, p.end)
		for _, m := range s.queueOf(p.request).messages {
			if m.visible.After(now) {
				changes = append(changes, m.visible)
			}
		}
	}
	if s.stopAlarm = nil; len(changes) > 0 {
		s.stopAlarm = s.spec.Time.After(slices.MinFunc(changes, time.Time.Compare).Sub(now), func() {
			s.change(func() {})
		})
	}
}

// change calls do with the mutex held, and then re-evaluates the pending long polls.
func (s *server) change(do func()) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	do()
	s.answerPolls()
}

func (s *server) Advance(_ context.Context, by time.Duration) error {
	if s.spec.Clock == nil {
		s.change(func() { s.ahead += by })
	}
	return nil
}

func (s *server) Redeliver(context.Context) (done bool, _ error) {
	s.change(func() {
		for _, m := range s.deleted {
			if !m.queue.isFIFO() {
				m.visible, done = s.now(), true
				s.add(m.queue, m)
			}
		}
		s.deleted = nil
	})
	return done, nil
}

func (s *server) Reorder(context.Context) (done bool, _ error) {
	s.change(func() {
		for _, q := range s.queues {
			if waiting, _, _ := q.count(s.now()); waiting > 1 && !q.isFIFO() {
				slices.Reverse(q.messages)
				done = true
			}
		}
	})
	return done, nil
}

func (s *server) Query(_ context.Context, query ...string) (check.Table, error) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.down {
		return check.Table{}, errDown
	}
	return s.log.Remaining(query[0]), nil
}

func (s *server) Effects(_ context.Context, after int) ([]history.Effect, error) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.log.After(after), nil
}

func (s *server) Crash(context.Context) error {
	s.change(func() {
		s.down, s.polls = true, nil
		for c := range s.open {
			_ = c.Close()
		}
	})
	return nil
}

func (s *server) Restart(ctx context.Context) error {
	err := s.Crash(ctx)
	s.change(func() { s.down = false })
	return err
}

func (s *server) Close(ctx context.Context) error { return s.Crash(ctx) }
