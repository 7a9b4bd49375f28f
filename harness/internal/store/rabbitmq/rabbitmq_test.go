//go:build long

package rabbitmq_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"lostreply/harness/internal/store"
	"lostreply/harness/internal/store/rabbitmq"
	"lostreply/harness/internal/store/storetest"
)

// bench is one run, with a worker that uses RabbitMQ's own client.
type bench struct {
	*storetest.Bench
	store  store.Store
	worker *storetest.Worker
	*amqp.Channel
}

func (b bench) connect() bench {
	b.worker = b.Listen(b.store)
	conn, err := amqp.Dial(strings.Replace(b.worker.URL, "//", "//any:thing@", 1) + "/production")
	b.Must(err)
	b.Channel, err = conn.Channel()
	b.Must(err)
	b.Cleanup(func() { _ = conn.Close() })
	return b
}

func (b bench) send(exchange, key string, bodies ...string) {
	b.Helper()
	for _, body := range bodies {
		b.Must(b.Publish(exchange, key, false, false, amqp.Publishing{Body: []byte(body)}))
	}
	b.sync()
}

// sync waits until the server has done all that was sent.
func (b bench) sync() { b.Must(b.Flow(true)) }

func (b bench) declare(queue, exchange, key string, arguments amqp.Table) {
	b.Helper()
	_, err := b.QueueDeclare(queue, true, false, false, false, arguments)
	if b.Must(err); exchange != "" {
		b.Must(b.QueueBind(queue, key, exchange, false, nil))
	}
	b.sync()
}

func (b bench) consume(queue string) <-chan amqp.Delivery {
	deliveries, err := b.Consume(queue, "", false, false, false, false, nil)
	b.Must(err)
	return deliveries
}

// next expects a delivery: its exchange, its key, its body, and whether it is redelivered.
func (b bench) next(from <-chan amqp.Delivery, want string) amqp.Delivery {
	b.Helper()
	d := <-from
	b.Expect(fmt.Sprintf("%s/%s %.9s %v", d.Exchange, d.RoutingKey, d.Body, d.Redelivered), want)
	return d
}

func (b bench) has(queue, rows string) {
	b.Helper()
	table, err := b.store.Query(b.Context(), queue)
	b.Must(err)
	b.Expect(fmt.Sprint(table.Rows), rows)
}

func (b bench) did(labels string) {
	b.Helper()
	b.sync()
	var got []string
	for _, op := range b.worker.Gate.History().Operations {
		label := op.Label()
		if op.OneWay {
			label += "!"
		}
		if !op.Replied() {
			label += "?"
		}
		got = append(got, label+op.Reply.ErrorCode)
	}
	b.Expect(strings.Join(got, ", "), labels)
}

var cases = map[string]func(bench){
	"a message that comes before its queues reaches each of them": func(b bench) {
		b.send("shop", "order.paid.eu", "a", "b")
		b.has("shop", "[[a] [b]]")
		b.Must(b.ExchangeDeclare("shop", "topic", true, false, false, false, nil))
		b.declare("mail", "shop", "order.*.eu", nil)
		b.declare("books", "shop", "#.eu", nil)
		b.declare("other", "shop", "order.*", nil)
		b.next(b.consume("mail"), "shop/order.paid.eu a false")
		b.has("shop", "[]")
		b.has("other", "[]")
		b.has("books", "[[a] [b]]")
	},
	"a queue that nobody declares exists, and its messages can be reversed and repeated": func(b bench) {
		b.send("", "jobs", "a", strings.Repeat("b", 300<<10))
		done, err := b.store.(store.Broker).Reorder(b.Context())
		b.Expect(fmt.Sprint(done, err), "true <nil>")
		jobs := b.consume("jobs")
		b.next(jobs, "/jobs bbbbbbbbb false")
		b.Must(b.next(jobs, "/jobs a false").Ack(true))
		b.did("publish jobs!, publish jobs!, consume jobs, deliver jobs, deliver jobs, ack jobs!")
		b.has("jobs", "[]")
		done, err = b.store.(store.Broker).Redeliver(b.Context())
		b.Expect(fmt.Sprint(done, err), "true <nil>")
		b.next(jobs, "/jobs bbbbbbbbb true")
	},
	"messages in a queue can be reversed": func(b bench) {
		b.declare("jobs", "amq.direct", "key", nil)
		b.send("amq.direct", "key", "a", "b")
		_, err := b.store.(store.Broker).Reorder(b.Context())
		b.Must(err)
		b.next(b.consume("jobs"), "amq.direct/key b false")
	},
	"a message comes back after a nack, and is dead after a reject": func(b bench) {
		b.declare("rest", "", "", nil)
		b.declare("jobs", "", "", amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "rest"})
		b.send("", "jobs", "a")
		jobs := b.consume("jobs")
		b.Must(b.next(jobs, "/jobs a false").Nack(false, true))
		b.Must(b.next(jobs, "/jobs a true").Reject(false))
		b.next(b.consume("rest"), "/rest a false")
		b.sync()
		effects := b.Effects(b.store, 0)
		if strings.Count(effects, "\n") != 2 || !strings.Contains(effects, `[null,{"body":"a","dead":true}]`) {
			b.Error(effects)
		}
	},
	"each message has a confirm of its own, or the error of its channel": func(b bench) {
		b.declare("jobs", "", "", nil)
		b.Must(b.Confirm(false))
		confirms := b.NotifyPublish(make(chan amqp.Confirmation, 50))
		b.send("", "jobs", strings.Split(strings.Repeat("a", 50), "")...)
		for range 50 {
			<-confirms
		}
		b.did(strings.Repeat(", publish jobs", 50)[2:])
		other := b.connect()
		closed := other.NotifyClose(make(chan *amqp.Error, 1))
		other.Must(other.Publish("", "jobs", false, false, amqp.Publishing{UserId: "somebody else"}))
		<-closed
		b.Expect(other.worker.Gate.History().Operations[0].Reply.ErrorCode, "406")
	},
	"a transaction is one event": func(b bench) {
		b.declare("jobs", "", "", nil)
		b.Must(b.Tx())
		b.send("", "jobs", "a")
		b.Must(b.TxRollback())
		b.send("", "jobs", "b")
		b.Must(b.TxCommit())
		b.did("commit channel")
		b.has("jobs", "[[b]]")
	},
	"a message is no result if only a temporary queue wants it": func(b bench) {
		b.send("amq.fanout", "", "hello")
		q, err := b.QueueDeclare("", false, true, true, false, nil)
		b.Must(errors.Join(err, b.QueueBind(q.Name, "", "amq.fanout", false, nil)))
		b.has("amq.fanout", "[]")
	},
	"a temporary queue has no events": func(b bench) {
		q, err := b.QueueDeclare("", false, true, true, false, nil)
		b.Must(err)
		replies := b.consume(q.Name)
		b.send("", q.Name, "a")
		b.Must((<-replies).Ack(false))
		b.did("")
		b.Expect(b.Effects(b.store, 0), "")
	},
}

// TestRuns uses one server, so each case also shows that the one before has left nothing.
func TestRuns(t *testing.T) {
	all := storetest.New(t, rabbitmq.Kind, "rabbitmq: {}", "")
	for name, run := range cases {
		t.Run(name, func(t *testing.T) {
			own := *all
			own.T = t
			stores, _ := own.Start(0, storetest.Plan{})
			run(bench{Bench: &own, store: stores["rabbitmq"]}.connect())
		})
	}
}
