package jetstream_test

import (
	"errors"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"lostreply/examples/systems/outbox"
	"lostreply/examples/systems/outbox/jetstream"
)

// connect starts a real broker with a fresh store, and connects to it.
func connect(t *testing.T) *jetstream.Connection {
	t.Helper()
	broker, err := server.NewServer(&server.Options{
		Host: "127.0.0.1", Port: server.RANDOM_PORT, JetStream: true, StoreDir: t.TempDir(),
		NoLog: true, NoSigs: true,
	})
	if err != nil {
		t.Fatal(err)
	}
	go broker.Start()
	t.Cleanup(func() {
		broker.Shutdown()
		broker.WaitForShutdown()
	})
	if !broker.ReadyForConnections(time.Minute) {
		t.Fatal("the broker did not become ready")
	}
	connection := jetstream.NewConnection(broker.ClientURL())
	t.Cleanup(connection.Close)
	err = connection.Setup(t.Context(), jetstream.Settings{Window: time.Minute, AckWait: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	return connection
}

var message = outbox.Message{ID: "M1", Payload: `{"contract": "R1", "amount": 25}`}

func send(t *testing.T, connection *jetstream.Connection, want string) {
	t.Helper()
	id, err := connection.Send(t.Context(), message)
	if err != nil || id != want {
		t.Errorf("sent as %q, %v; want %q", id, err, want)
	}
}

// take expects a delivery with the given id, or none if the id is empty.
func take(t *testing.T, connection *jetstream.Connection, want string) outbox.Delivery {
	t.Helper()
	delivery, err := connection.Take(t.Context())
	switch {
	case err != nil:
		t.Fatal(err)
	case (delivery == nil) != (want == ""):
		t.Fatalf("took %v, want %q", delivery, want)
	case delivery != nil && (delivery.ID() != want || delivery.Message() != message):
		t.Errorf("took %s %+v, want %s", delivery.ID(), delivery.Message(), want)
	}
	return delivery
}

func wantStatus(t *testing.T, connection *jetstream.Connection, want outbox.BrokerStatus) {
	t.Helper()
	status, err := connection.Status(t.Context())
	if err != nil || status != want {
		t.Errorf("status %+v, %v; want %+v", status, err, want)
	}
}

func TestADeliveryAndItsEnds(t *testing.T) {
	connection := connect(t)
	take(t, connection, "")
	send(t, connection, "1")
	send(t, connection, "1(known)")
	take(t, connection, "1.1").Release(t.Context())
	put := take(t, connection, "1.2")
	if put.Failures() != 1 {
		t.Errorf("failures %d", put.Failures())
	}
	err := put.PutOff(t.Context(), time.Millisecond, errors.New("no"))
	if err != nil {
		t.Error(err)
	}
	taken := take(t, connection, "1.3")
	wantStatus(t, connection, outbox.BrokerStatus{Messages: 1, AckPending: 1})
	if err := taken.Ack(t.Context()); err != nil {
		t.Error(err)
	}
	taken.Release(t.Context()) // does nothing once the delivery has ended
	take(t, connection, "")
	wantStatus(t, connection, outbox.BrokerStatus{Messages: 1})
}
