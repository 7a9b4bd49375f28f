// Command timers does something later, in one of four ways: see clock-languages.txtar.
package main

import (
	"context"
	"log"
	"net/http"
	"net/smtp"
	"os"
	"time"

	"github.com/jackc/pgx/v5"
)

func main() {
	switch os.Args[1] {
	case "memory":
		for !charge() {
			time.Sleep(10 * time.Second)
		}
	case "table":
		db, err := pgx.Connect(context.Background(), os.Getenv("DATABASE_URL"))
		for ; err == nil; time.Sleep(5 * time.Second) {
			taken, _ := db.Exec(context.Background(), "update job set due = $2 where due <= $1",
				time.Now(), time.Now().Add(5*time.Minute))
			if taken.RowsAffected() > 0 && charge() {
				_, err = db.Exec(context.Background(), "delete from job")
			}
		}
		log.Fatal(err)
	case "mail":
		time.AfterFunc(5*time.Second, func() {
			log.Print(smtp.SendMail("localhost:25", nil, "shop@example.com", []string{"ann@example.com"}, []byte("Hi")))
		})
	case "cron":
		time.AfterFunc(time.Until(time.Now().Truncate(time.Hour).Add(time.Hour)), func() { charge() })
	}
	log.Fatal(http.ListenAndServe(":3000", nil))
}

func charge() bool {
	reply, err := http.Post("https://pay.example/charges", "", nil)
	return err == nil && reply.Body.Close() == nil && reply.StatusCode == http.StatusOK
}
