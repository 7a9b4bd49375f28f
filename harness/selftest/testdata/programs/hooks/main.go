// Command hooks is the worker for the tests of `send`. It receives webhooks at each --at address, and replies after
// handling them.
//
//	POST /webhooks  runs the --book statement on $DATABASE_URL, with the body as $1
//	POST /later     replies first, then runs it; retries a second later on failure
//	POST /stuck     never replies
//	POST /die       exits mid-request
//	/lost           redirects to /webhooks
//	any other path  echoes the request
package main

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
)

func main() {
	at := flag.String("at", "127.0.0.1:3000", "where to listen, parted by commas; empty for nowhere")
	statement := flag.String("book", "", "what books a webhook")
	flag.Parse()
	http.HandleFunc("POST /webhooks", func(w http.ResponseWriter, r *http.Request) {
		if err := book(r, *statement); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		fmt.Fprintln(w, "booked")
	})
	http.HandleFunc("POST /later", func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		again := func() error {
			r.Body = io.NopCloser(bytes.NewReader(body))
			return book(r, *statement)
		}
		go func() {
			for err := again(); err != nil; err = again() {
				fmt.Println(err)
				time.Sleep(time.Second)
			}
		}()
		fmt.Fprintln(w, "thanks")
	})
	http.HandleFunc("POST /stuck", func(http.ResponseWriter, *http.Request) { select {} })
	http.HandleFunc("POST /die", func(http.ResponseWriter, *http.Request) { os.Exit(3) })
	http.Handle("/lost", http.RedirectHandler("/webhooks", http.StatusSeeOther))
	http.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) { _ = r.Write(w) })
	failed := make(chan error)
	for _, address := range strings.FieldsFunc(*at, func(r rune) bool { return r == ',' }) {
		listener, err := net.Listen("tcp", address)
		if err != nil {
			fmt.Println(err)
			os.Exit(1)
		}
		go func() { failed <- http.Serve(listener, nil) }()
	}
	fmt.Println("up")
	fmt.Println(<-failed)
}

func book(r *http.Request, statement string) error {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return err
	}
	ctx := context.Background()
	database, err := pgx.Connect(ctx, os.Getenv("DATABASE_URL"))
	if err != nil {
		return err
	}
	defer database.Close(ctx)
	_, err = database.Exec(ctx, statement, string(body))
	return err
}
