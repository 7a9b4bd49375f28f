// Command listener sends letters from a table when it is notified on a dedicated LISTEN connection, which it pings
// periodically. If the connection breaks, it reconnects and polls for missed letters.
//
// Flags add bugs: with --deaf it never reconnects, and with --trusting it never pings.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"time"

	"github.com/jackc/pgx/v5"
)

// patience is both the idle time before a ping and the ping's timeout.
const patience = time.Second

func main() {
	deaf := flag.Bool("deaf", false, "do not connect again")
	trusting := flag.Bool("trusting", false, "never ask whether the connection lives")
	flag.Parse()
	ctx := context.Background()
	sender, err := pgx.Connect(ctx, os.Getenv("DATABASE_URL"))
	if err != nil {
		fmt.Println("listener:", err)
		os.Exit(1)
	}
	for {
		fmt.Println("listener:", listen(ctx, sender, *trusting))
		if *deaf {
			select {}
		}
	}
}

// listen sends letters until its connection breaks.
func listen(ctx context.Context, sender *pgx.Conn, trusting bool) error {
	ears, err := pgx.Connect(ctx, os.Getenv("DATABASE_URL"))
	if err != nil {
		return err
	}
	defer func() {
		ctx, cancel := context.WithTimeout(ctx, patience)
		defer cancel()
		_ = ears.Close(ctx)
	}()
	if _, err := ears.Exec(ctx, "listen letters"); err != nil {
		return err
	}
	for {
		if _, err := sender.Exec(ctx, "update letter set state = 'sent' where state = 'new'"); err != nil {
			return err
		}
		fmt.Println("listener: looked")
		if err := hear(ctx, ears, trusting); err != nil {
			return err
		}
	}
}

// hear waits for a notification.
func hear(ctx context.Context, ears *pgx.Conn, trusting bool) error {
	for {
		within, cancel := ctx, context.CancelFunc(func() {})
		if !trusting {
			within, cancel = context.WithTimeout(ctx, patience)
		}
		_, err := ears.WaitForNotification(within)
		cancel()
		if !errors.Is(err, context.DeadlineExceeded) {
			return err
		}
		within, cancel = context.WithTimeout(ctx, patience)
		err = ears.Ping(within)
		cancel()
		if err != nil {
			return err
		}
	}
}
