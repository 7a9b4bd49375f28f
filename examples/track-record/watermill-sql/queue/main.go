// Command queue forwards orders to the shop: `queue add ITEM` publishes one, `queue work` reads them.
package main

import (
	"context"
	"database/sql"
	"net/http"
	"os"
	"strings"

	"github.com/ThreeDotsLabs/watermill"
	queue "github.com/ThreeDotsLabs/watermill-sql/v3/pkg/sql"
	"github.com/ThreeDotsLabs/watermill/message"
	_ "github.com/lib/pq"
)

func main() {
	db := must(sql.Open("postgres", "postgres://shop:secret@db.internal/shop"))
	if os.Args[1] == "add" {
		tx := must(db.Begin())
		publisher := must(queue.NewPublisher(tx,
			queue.PublisherConfig{SchemaAdapter: queue.DefaultPostgreSQLSchema{}}, watermill.NopLogger{}))
		check(publisher.Publish("orders", message.NewMessage(watermill.NewUUID(), []byte(`{"item": `+os.Args[2]+`}`))))
		check(tx.Commit())
		return
	}
	subscriber := must(queue.NewSubscriber(db, queue.SubscriberConfig{
		SchemaAdapter: queue.DefaultPostgreSQLSchema{}, OffsetsAdapter: queue.DefaultPostgreSQLOffsetsAdapter{},
		InitializeSchema: true,
	}, watermill.NopLogger{}))
	for order := range must(subscriber.Subscribe(context.Background(), "orders")) {
		must(http.Post("https://api.shop.example/orders", "application/json", strings.NewReader(string(order.Payload))))
		order.Ack()
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
