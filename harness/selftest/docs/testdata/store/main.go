// Command store stands in for the project of docs/guides/RECIPES.md. With BROKEN set, each of its parts has the bug that
// its scenario is meant to find.
package main

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/smtp"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

const schema = `
	create table orders (id int primary key, cents int, status text default 'pending');
	create table letters (id serial primary key, recipient text, state text default 'new');
	create table accounts (id serial primary key, cents int, paid_on date);
	create table bookings (guest text primary key);
	create table jobs (id serial primary key, image text, state text default 'new', attempts int default 0, due timestamptz);
	create table tokens (token text primary key, email text);
	create table sessions (email text);
	create table events (id text primary key)`

var (
	ctx      = context.Background()
	isBroken = os.Getenv("BROKEN") != ""
	db       *pgxpool.Pool

	firstStatus = "pending" // of an order; the previous release had another name for it
)

func main() {
	config, err := pgxpool.ParseConfig(os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	fmt.Sscan(os.Getenv("POOL_SIZE"), &config.MaxConns) // without the variable, the default stays
	if db, err = pgxpool.NewWithConfig(ctx, config); err != nil {
		log.Fatal(err)
	}
	switch os.Args[1] {
	case "migrate":
		_, err = db.Exec(ctx, schema)
	case "web":
		http.HandleFunc("POST /orders", order)
		http.HandleFunc("POST /bookings/{guest}", book)
		http.HandleFunc("DELETE /bookings/{guest}", cancel)
		http.HandleFunc("POST /logins/{email}", sendLink)
		http.HandleFunc("GET /links/{token}", logIn)
		http.HandleFunc("POST /webhooks", credit)
		err = http.ListenAndServe(":3000", nil)
	case "old-web":
		firstStatus = "new"
		err = http.ListenAndServe(":3000", http.HandlerFunc(order))
	case "upgrade":
		if !isBroken {
			_, err = db.Exec(ctx, "update orders set status = 'pending' where status = 'new'")
		}
	case "worker":
		err = poll(charge)
	case "mailer":
		err = poll(mail)
	case "resizer":
		err = poll(resize)
	case "interest":
		err = payInterest()
	}
	if err != nil {
		log.Fatal(err)
	}
}

func poll(work func(pgx.Tx) error) error {
	for ; ; time.Sleep(5 * time.Second) {
		if err := pgx.BeginFunc(ctx, db, work); err != nil && !errors.Is(err, pgx.ErrNoRows) {
			return err
		}
	}
}

func order(w http.ResponseWriter, r *http.Request) {
	var body struct{ ID, Cents int }
	err := json.NewDecoder(r.Body).Decode(&body)
	if err == nil {
		_, err = db.Exec(ctx, "insert into orders values ($1, $2, $3) on conflict do nothing", body.ID, body.Cents, firstStatus)
	}
	if err != nil && !isBroken {
		http.Error(w, err.Error(), http.StatusInternalServerError)
	}
}

func charge(tx pgx.Tx) error {
	var id, cents int
	const next = "select id, cents from orders where status = 'pending' for update skip locked"
	if err := tx.QueryRow(ctx, next).Scan(&id, &cents); err != nil {
		return err
	}
	form := url.Values{"amount": {fmt.Sprint(cents)}, "currency": {"eur"}, "confirm": {"true"}}
	request, err := http.NewRequest("POST", "https://api.stripe.com/v1/payment_intents", strings.NewReader(form.Encode()))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	request.Header.Set("Idempotency-Key", fmt.Sprint("order-", id))
	response, err := (&http.Client{Timeout: time.Minute}).Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	status := "paid"
	if response.StatusCode == http.StatusPaymentRequired && !isBroken {
		status = "declined"
	} else if response.StatusCode != http.StatusOK && !isBroken {
		return errors.New(response.Status)
	}
	_, err = tx.Exec(ctx, "update orders set status = $1 where id = $2", status, id)
	return err
}

func mail(tx pgx.Tx) error {
	var recipient string
	const next = "update letters set state = 'sent' where state = 'new' returning recipient"
	row := tx.QueryRow
	if isBroken { // commits before it sends
		row = db.QueryRow
	}
	if err := row(ctx, next).Scan(&recipient); err != nil {
		return err
	}
	return send(recipient, "hi")
}

func send(recipient, text string) error {
	defer time.AfterFunc(time.Minute, func() { log.Fatal("the mail server does not respond") }).Stop()
	return smtp.SendMail("mail.example:25", nil, "store@example.com", []string{recipient}, []byte("Subject: hi\r\n\r\n"+text))
}

func payInterest() error {
	const pay = "update accounts set cents = cents + cents / 100"
	if !isBroken {
		_, err := db.Exec(ctx, pay+", paid_on = current_date where paid_on is distinct from current_date")
		return err
	}
	_, err := db.Exec(ctx, pay+" where paid_on is distinct from current_date")
	if err == nil {
		_, err = db.Exec(ctx, "update accounts set paid_on = current_date")
	}
	return err
}

func book(w http.ResponseWriter, r *http.Request) {
	err := pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error {
		if !isBroken {
			if _, err := tx.Exec(ctx, "lock table bookings"); err != nil {
				return err
			}
		}
		var taken int
		if err := tx.QueryRow(ctx, "select count(*) from bookings").Scan(&taken); err != nil {
			return err
		}
		if taken > 0 {
			w.WriteHeader(http.StatusConflict)
			return nil
		}
		_, err := tx.Exec(ctx, "insert into bookings values ($1)", r.PathValue("guest"))
		return err
	})
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
	}
}

func cancel(w http.ResponseWriter, r *http.Request) {
	err := pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error {
		exec := tx.Exec
		if isBroken { // takes a second connection
			exec = db.Exec
		}
		_, err := exec(ctx, "select from bookings where guest = $1", r.PathValue("guest"))
		if err == nil {
			_, err = tx.Exec(ctx, "delete from bookings where guest = $1", r.PathValue("guest"))
		}
		return err
	})
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
	}
}

func resize(tx pgx.Tx) error {
	var id, attempts int
	var image string
	const claim = `update jobs set attempts = attempts + 1, due = now() + '5 min' where id = (select id from jobs
		where state = 'new' and (due is null or due < now()) order by id limit 1 for update skip locked)
		returning id, image, attempts`
	row := db.QueryRow
	if isBroken { // a crash rolls the count of attempts back
		row = tx.QueryRow
	}
	if err := row(ctx, claim).Scan(&id, &image, &attempts); err != nil {
		return err
	}
	if attempts > 5 {
		_, err := tx.Exec(ctx, "update jobs set state = 'failed' where id = $1 and state = 'new'", id)
		return err
	}
	request, err := http.NewRequest("PUT", "https://cdn.example/thumbnails/"+image, nil)
	if err != nil {
		return err
	}
	response, err := (&http.Client{Timeout: time.Minute}).Do(request)
	if err != nil {
		log.Print(err)
		return nil
	}
	defer response.Body.Close()
	if response.StatusCode == http.StatusOK {
		_, err = tx.Exec(ctx, "update jobs set state = 'done' where id = $1", id)
	}
	return err
}

func sendLink(w http.ResponseWriter, r *http.Request) {
	token := rand.Text()
	_, err := db.Exec(ctx, "insert into tokens values ($1, $2)", token, r.PathValue("email"))
	if err == nil {
		err = send(r.PathValue("email"), "https://store.example/links/"+token)
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
	}
}

func logIn(w http.ResponseWriter, r *http.Request) {
	err := pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error {
		find := "select email from tokens where token = $1"
		if !isBroken {
			find += " for update"
		}
		var email string
		if err := tx.QueryRow(ctx, find, r.PathValue("token")).Scan(&email); err != nil {
			return err
		}
		const use = "with used as (delete from tokens where token = $1) insert into sessions values ($2)"
		_, err := tx.Exec(ctx, use, r.PathValue("token"), email)
		return err
	})
	if errors.Is(err, pgx.ErrNoRows) {
		w.WriteHeader(http.StatusGone)
	} else if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
	}
}

func credit(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body) // a truncated body has the wrong signature
	mac := hmac.New(sha256.New, []byte("secret"))
	mac.Write(body)
	var event struct {
		ID    string
		Cents int
	}
	isSigned := hmac.Equal([]byte(r.Header.Get("X-Hub-Signature-256")), fmt.Appendf(nil, "sha256=%x", mac.Sum(nil)))
	if !isSigned || json.Unmarshal(body, &event) != nil {
		w.WriteHeader(http.StatusUnauthorized)
		return
	}
	err := pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error {
		exec := tx.Exec
		if isBroken { // commits the event without its credit
			exec = db.Exec
		}
		inserted, err := exec(ctx, "insert into events values ($1) on conflict do nothing", event.ID)
		if err == nil && inserted.RowsAffected() == 1 {
			_, err = tx.Exec(ctx, "update accounts set cents = cents + $1", event.Cents)
		}
		return err
	})
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
	}
}
