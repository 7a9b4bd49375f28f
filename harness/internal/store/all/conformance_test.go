package all_test

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"errors"
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/go-sql-driver/mysql"
	"github.com/gomodule/redigo/redis"
	"github.com/jackc/pgx/v5"
	"github.com/ncruces/go-sqlite3"
	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/twmb/franz-go/pkg/kgo"
	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"lostreply/harness/history"
	"lostreply/harness/internal/store"
	"lostreply/harness/internal/store/all"
	"lostreply/harness/internal/store/storetest"
	"lostreply/harness/internal/testinput"
)

// subject says how to keep a number in a kind of store. Each kind needs one.
type subject struct {
	keys, schema string // see storetest.New
	name         string // of the store
	// set connects with the server's ordinary client, and sets the number.
	set func(ctx context.Context, url string, number int) error
	// read is the query for the number, and write is one that would change it.
	read, write []string
	// effects are those of setting it to 1, then 2, then 3.
	effects [3]string
	// keepsAll is true for a queue, in which a number does not replace the one before.
	keepsAll bool
	// columns is how many columns come before the number.
	columns int
	// connectsOften is true if its client opens several connections.
	connectsOften bool
	// slow is true if the server takes seconds to start, or is not in Debian. It is then left to long runs.
	slow bool
}

var messageEffects = [3]string{
	`1 kept(#1) [null,{"body":"1"}]`, `2 kept(#2) [null,{"body":"2"}]`, `3 kept(#3) [null,{"body":"3"}]`,
}

func objectWith(text string) string {
	return fmt.Sprintf(`{"key":"n","sha256":"%x","size":1}`, sha256.Sum256([]byte(text)))
}

var rowEffects = [3]string{
	`1 kept(7) [null,{"id":7,"n":1}]`, `2 kept(7) [{"id":7,"n":1},{"id":7,"n":2}]`,
	`3 kept(7) [{"id":7,"n":2},{"id":7,"n":3}]`,
}

var subjects = map[string]subject{
	"PostgreSQL": {
		keys: "databases: {main: {schema: schema.sql}}", schema: "create table kept (id int primary key, n int)",
		name: "main",
		set: func(ctx context.Context, url string, number int) error {
			conn, err := pgx.Connect(ctx, url+"?sslmode=disable")
			if err != nil {
				return err
			}
			_, err = conn.Exec(ctx, "insert into kept values (7, $1) on conflict (id) do update set n = $1", number)
			return errors.Join(err, conn.Close(ctx))
		},
		read: []string{"select n from kept"}, write: []string{"delete from kept returning n"}, effects: rowEffects,
	},
	"MySQL": {
		keys:   "databases: {main: {server: mysql, schema: schema.sql}}",
		schema: "create table kept (id int primary key, n int)", name: "main",
		set: func(ctx context.Context, url string, number int) error {
			config := mysql.NewConfig()
			config.Addr, config.DBName, _ = strings.Cut(strings.TrimPrefix(url, "mysql://root@"), "/")
			connector, err := mysql.NewConnector(config)
			if err != nil {
				return err
			}
			db := sql.OpenDB(connector)
			_, err = db.ExecContext(ctx, "insert into kept values (7, ?) on duplicate key update n = values(n)", number)
			return errors.Join(err, db.Close())
		},
		read: []string{"select n from kept"}, write: []string{"delete from kept returning n"}, effects: rowEffects,
	},
	"SQLite": {
		keys:   "databases: {main: {server: sqlite, schema: schema.sql}}",
		schema: "create table kept (id int primary key, n int)", name: "main",
		set: func(ctx context.Context, path string, number int) error {
			conn, err := sqlite3.OpenContext(ctx, path)
			if err != nil {
				return err
			}
			return errors.Join(conn.Exec(fmt.Sprintf("replace into kept values (7, %d)", number)), conn.Close())
		},
		read: []string{"select n from kept"}, write: []string{"delete from kept returning n"}, effects: rowEffects,
	},
	"Redis": {
		keys: "redis: {}", name: "redis",
		set: func(ctx context.Context, url string, number int) error {
			conn, err := redis.DialURLContext(ctx, url)
			if err != nil {
				return err
			}
			_, err = redis.DoContext(conn, ctx, "SET", "kept", number)
			return errors.Join(err, conn.Close())
		},
		read: []string{"GET", "kept"}, write: []string{"GETDEL", "kept"},
		effects: [3]string{`1 kept() [null,"1"]`, `2 kept() ["1","2"]`, `3 kept() ["2","3"]`},
	},
	"RabbitMQ": {
		keys: "rabbitmq: {}", name: "rabbitmq", slow: true,
		set: func(ctx context.Context, url string, number int) error {
			conn, err := amqp.Dial(url)
			if err != nil {
				return err
			}
			channel, err := conn.Channel()
			if err == nil {
				_, err = channel.QueueDeclare("kept", true, false, false, false, nil)
			}
			if err != nil {
				return err
			}
			err = channel.Confirm(false)
			confirms := channel.NotifyPublish(make(chan amqp.Confirmation, 1))
			err = errors.Join(err, channel.PublishWithContext(ctx, "", "kept", false, false,
				amqp.Publishing{DeliveryMode: amqp.Persistent, Body: fmt.Append(nil, number)}))
			<-confirms
			return errors.Join(err, conn.Close())
		},
		read: []string{"kept"}, effects: messageEffects, keepsAll: true,
	},
	"MongoDB": {
		keys: "databases: {main: {server: mongodb}}",
		name: "main",
		slow: true,
		set: func(ctx context.Context, url string, number int) error {
			client, err := mongo.Connect(options.Client().ApplyURI(url).SetServerSelectionTimeout(5 * time.Second))
			if err != nil {
				return err
			}
			_, err = client.Database("shop").
				Collection("kept").
				UpdateByID(ctx, 7, bson.M{"$set": bson.M{"n": number}}, options.UpdateOne().SetUpsert(true))
			return errors.Join(err, client.Disconnect(ctx))
		},
		read: []string{
			`{"find": "kept", "projection": {"_id": 0}, "$db": "shop"}`,
		},
		write: []string{`{"drop": "kept", "$db": "shop"}`},
		effects: [3]string{
			`1 kept(7) [null,{"_id":7,"n":1}]`,
			`2 kept(7) [{"_id":7,"n":1},{"_id":7,"n":2}]`,
			`3 kept(7) [{"_id":7,"n":2},{"_id":7,"n":3}]`,
		},
		connectsOften: true,
	},
	"Kafka": {
		keys: "kafka: {}", name: "kafka",
		set: func(ctx context.Context, url string, number int) error {
			client, err := kgo.NewClient(
				kgo.SeedBrokers(strings.TrimPrefix(url, "kafka://")),
				kgo.AllowAutoTopicCreation(),
			)
			if err != nil {
				return err
			}
			defer client.Close()
			if err := client.Ping(ctx); err != nil { // a record would be tried again for ever
				return err
			}
			return client.ProduceSync(ctx, &kgo.Record{Topic: "kept", Value: fmt.Append(nil, number)}).FirstErr()
		},
		read: []string{"kept"}, effects: messageEffects, keepsAll: true, connectsOften: true,
	},
	"S3": {
		keys: "s3: {}", name: "s3",
		set: func(ctx context.Context, url string, number int) error {
			body := fmt.Sprintf("1\r\n%d\r\n0\r\nx-amz-checksum-crc32:AAAAAA==\r\n\r\n", number)
			request, _ := http.NewRequestWithContext(
				ctx,
				http.MethodPut,
				url+"/kept/n?X-Amz-Credential=a/b/c/s3/aws4_request",
				strings.NewReader(body),
			)
			request.Header.Set("X-Amz-Content-Sha256", "STREAMING-UNSIGNED-PAYLOAD-TRAILER")
			request.Header.Set("Expect", "100-continue")
			reply, err := (&http.Transport{DisableKeepAlives: true, ExpectContinueTimeout: time.Hour}).RoundTrip(
				request,
			)
			if err != nil {
				return err
			}
			return reply.Body.Close()
		},
		read: []string{"kept"}, columns: 1,
		effects: [3]string{
			"1 kept(n) [null," + objectWith("1") + "]", "2 kept(n) [" + objectWith("1") + "," + objectWith("2") + "]",
			"3 kept(n) [" + objectWith("2") + "," + objectWith("3") + "]",
		},
	},
	"SQS": {
		keys: "sqs: {}", name: "sqs",
		set: func(ctx context.Context, url string, number int) error {
			client := sqs.New(sqs.Options{BaseEndpoint: &url, Region: "eu-west-1", RetryMaxAttempts: 1})
			_, err := client.SendMessage(ctx, &sqs.SendMessageInput{
				QueueUrl: new(url + "/1/kept"), MessageBody: new(fmt.Sprint(number)),
			}, func(o *sqs.Options) { o.HTTPClient = &http.Client{Transport: &http.Transport{DisableKeepAlives: true}} })
			return err
		},
		read: []string{"kept"}, effects: messageEffects, keepsAll: true,
	},
}

// bench is a subject under test.
type bench struct {
	*storetest.Bench
	subject
}

func (b bench) start(slot int, plan storetest.Plan) (started store.Store, end func()) {
	stores, end := b.Start(slot, plan)
	return stores[b.name], end
}

// save sets the number through a listener, as a worker does.
func (b bench) save(in store.Store, number int) *storetest.Worker {
	b.Helper()
	worker := b.Listen(in)
	b.Must(b.set(b.Context(), worker.URL, number))
	b.Must(worker.Close(b.Context()))
	return worker
}

func (b bench) has(in store.Store, rows string) {
	b.Helper()
	table, err := in.Query(b.Context(), b.read...)
	b.Must(err)
	for i := range table.Rows {
		table.Rows[i] = table.Rows[i][b.columns:]
	}
	b.Expect(fmt.Sprint(table.Rows), rows)
}

// embeddedKeeps are the promises that apply to a file. The others are about a server, or about the run's sandbox.
var embeddedKeeps = []string{"a query changes nothing", "effects are plain values"}

var promises = map[string]func(bench){
	"a worker's write has events, and a query finds it": func(b bench) {
		s, _ := b.start(0, storetest.Plan{})
		worker := b.save(s, 1)
		b.has(s, "[[1]]")
		if events := worker.Gate.Recorded(); events != 2 {
			b.Errorf("%d events, want a request and a reply", events)
		}
		a := worker.Activity()
		if a.Connections == 0 || a.Connections > 1 && !b.connectsOften || len(a.Sessions) > 0 || a.Lingers {
			b.Errorf("after its end, the worker's activity is %+v", a)
		}
		if problems := worker.Problems(); !reflect.DeepEqual(problems, store.Problems{}) {
			b.Errorf("problems: %+v", problems)
		}
	},
	"a query changes nothing": func(b bench) {
		s, _ := b.start(0, storetest.Plan{})
		b.save(s, 1)
		if b.write == nil {
			b.has(s, "[[1]]")
		} else if _, err := s.Query(b.Context(), b.write...); err == nil {
			b.Errorf("%v did not fail", b.write)
		}
		b.has(s, "[[1]]")
	},
	"no run sees another's data": func(b bench) {
		first, end := b.start(0, storetest.Plan{})
		b.save(first, 1)
		beside, _ := b.start(1, storetest.Plan{})
		b.has(beside, "[]")
		end()
		next, _ := b.start(0, storetest.Plan{})
		b.has(next, "[]")
		b.Expect(b.Effects(next, 0), "")
	},
	"a refused worker can't connect": func(b bench) {
		s, _ := b.start(0, storetest.Plan{})
		worker := b.Listen(s)
		worker.Refused.Store(true)
		if err := b.set(b.Context(), worker.URL, 1); err == nil {
			b.Error("it has connected")
		}
		b.Must(worker.Close(b.Context()))
		b.has(s, "[]")
	},
	"effects are plain values, and can be read from any point, again and again": func(b bench) {
		s, _ := b.start(0, storetest.Plan{})
		b.save(s, 1)
		b.Expect(b.Effects(s, 0), b.effects[0])
		b.save(s, 2)
		b.Expect(b.Effects(s, 1), b.effects[1])
		b.Expect(b.Effects(s, 2), "")
		effects, err := s.Effects(b.Context(), 0)
		b.Must(err)
		for _, e := range effects {
			plain, _ := history.Plain(e.After)
			if e.Place != b.name || e.Kind == "" || !reflect.DeepEqual(plain, e.After) {
				b.Errorf("the effect is %#v", e)
			}
		}
	},
	"data and effects survive a crash, and other runs don't notice it": func(b bench) {
		beside, _ := b.start(1, storetest.Plan{})
		s, _ := b.start(0, storetest.Plan{Crashes: b.name})
		b.save(s, 1)
		b.Expect(b.Effects(s, 0), b.effects[0])
		b.save(s, 2)
		server, isProcess := s.(store.Process)
		if isProcess {
			b.Must(server.Health(b.Context()))
		}
		b.Must(s.Crash(b.Context()))
		b.Must(s.Crash(b.Context()))
		if isProcess && !errors.As(server.Health(b.Context()), new(store.ServerError)) {
			b.Error("it is healthy after its crash")
		}
		if _, err := s.Query(b.Context(), b.read...); err == nil {
			b.Error("it replies after its crash")
		}
		if effects, err := s.Effects(b.Context(), 0); err == nil && len(effects) != 2 {
			b.Errorf("while it is down, it has %d effects, and does not say that some are missing", len(effects))
		}
		b.has(beside, "[]")
		b.Must(s.Restart(b.Context()))
		if b.keepsAll {
			b.has(s, "[[1] [2]]")
		} else {
			b.has(s, "[[2]]")
		}
		b.save(s, 3)
		b.Must(s.Restart(b.Context()))
		b.Expect(b.Effects(s, 0), b.effects[0]+"\n"+b.effects[1]+"\n"+b.effects[2])
	},
}

func TestConformance(t *testing.T) {
	for _, kind := range all.Kinds {
		subject, found := subjects[kind.Name]
		if !found {
			t.Errorf("%s has no subject in this file", kind.Name)
			continue
		}
		if subject.slow && !testinput.Long {
			continue
		}
		for name, promise := range promises {
			if kind.Magic != "" &&
				!slices.ContainsFunc(embeddedKeeps, func(s string) bool { return strings.HasPrefix(name, s) }) {
				continue
			}
			t.Run(kind.Name+"/"+name, func(t *testing.T) {
				promise(bench{storetest.New(t, kind, subject.keys, subject.schema), subject})
			})
		}
	}
}
