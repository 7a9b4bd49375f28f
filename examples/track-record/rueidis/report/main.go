// Command report takes a lock as rueidislock's README does, and opens and closes a report while it holds it.
package main

import (
	"context"
	"errors"
	"log"
	"net"
	"net/http"
	"time"

	"github.com/redis/rueidis"
	"github.com/redis/rueidis/rueidislock"
)

func main() {
	locker, err := rueidislock.NewLocker(rueidislock.LockerOption{
		// The default, a ping each second, makes a stuck run slow.
		ClientOption:   rueidis.ClientOption{InitAddress: []string{"localhost:6379"}, Dialer: net.Dialer{KeepAlive: time.Minute}},
		KeyMajority:    1,
		NoLoopTracking: true,
		KeyValidity:    20 * time.Second,
	})
	if err != nil {
		log.Fatal(err)
	}
	defer locker.Close()
	ctx, unlock, err := locker.WithContext(context.Background(), "report")
	if err != nil {
		log.Fatal(err)
	}
	if err = post(ctx, "open"); err == nil {
		err = post(ctx, "close")
	}
	unlock()
	if err != nil {
		log.Fatal(err) // the supervisor tries again
	}
}

func post(ctx context.Context, path string) error {
	request, err := http.NewRequestWithContext(ctx, "POST", "https://api.ledger.example/"+path, nil)
	if err != nil {
		return err
	}
	reply, err := (&http.Client{Timeout: time.Minute}).Do(request)
	if err != nil {
		return err
	}
	defer reply.Body.Close()
	if reply.StatusCode >= 300 {
		return errors.New(reply.Status)
	}
	return nil
}
