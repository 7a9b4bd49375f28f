// A shop that charges a card, and then saves the order. Both use the context of the request.
package main

import (
	"context"
	"log"
	"net/http"
	"os"
	"strings"

	"github.com/jackc/pgx/v5/pgxpool"
)

var db *pgxpool.Pool

func buy(w http.ResponseWriter, r *http.Request) {
	ctx, ref := r.Context(), r.PathValue("ref")
	if os.Getenv("FIXED") == "1" {
		ctx = context.WithoutCancel(ctx)
	}
	charge, _ := http.NewRequestWithContext(ctx, "POST", "https://api.stripe.com/v1/payment_intents", strings.NewReader("amount=4900&currency=eur&confirm=true"))
	charge.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	charge.Header.Set("Idempotency-Key", ref)
	reply, err := http.DefaultClient.Do(charge)
	if err == nil && reply.Body.Close() == nil && reply.StatusCode == http.StatusOK {
		if _, err = db.Exec(ctx, "insert into orders values ($1, 4900) on conflict do nothing", ref); err == nil {
			return
		}
	}
	http.Error(w, "try again", http.StatusBadGateway)
}

func main() {
	var err error
	if db, err = pgxpool.New(context.Background(), os.Getenv("DATABASE_URL")); err != nil {
		log.Fatal(err)
	}
	http.HandleFunc("POST /buy/{ref}", buy)
	log.Fatal(http.ListenAndServe(":8000", nil))
}
