// Command poller sends letters in a loop: it leases one for a minute, calls $SERVICE_URL/send with its id as the key,
// and marks it as sent. It exits only on a database error.
//
// With --forgetful, it uses a new key for each attempt, which is a bug.
//
// These flags change how it polls:
//
//	--listed       fetches new letters from $SERVICE_URL/letters
//	--counted      counts letters, and leases one only if there are any
//	--alive=call   sends a numbered heartbeat call before each poll
//	--alive=words  sends a heartbeat with different text each time
package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
)

const take = `update letter
	set state = 'taken', until = now() + interval '1 minute', tries = tries + 1
	where id = (select id from letter
	            where state = 'new' or state = 'taken' and until < now()
	            order by id limit 1 for update skip locked) returning id`

func main() {
	forgetful := flag.Bool("forgetful", false, "a key for each attempt")
	listed := flag.Bool("listed", false, "take letters from a list, too")
	alive := flag.String("alive", "", "call or words: how to say before each look that it lives")
	counted := flag.Bool("counted", false, "count letters before taking one")
	flag.Parse()
	if *forgetful {
		attempt = rand.Text()
	}
	ctx := context.Background()
	database, err := pgx.Connect(ctx, os.Getenv("DATABASE_URL"))
	for err == nil {
		if *listed {
			err = list(ctx, database)
		}
		err = errors.Join(err, live(ctx, database, *alive))
		letters := 1
		if *counted && err == nil {
			err = database.QueryRow(ctx, "select count(*) from letter where state = 'new'").Scan(&letters)
		}
		if letters > 0 {
			err = errors.Join(err, once(ctx, database))
		} else {
			pause()
		}
	}
	fmt.Println("poller:", err)
	os.Exit(1)
}

// attempt is added to the letter's id to form the key.
var attempt string

// looks counts the polls.
var looks int

// live sends a heartbeat.
func live(ctx context.Context, database *pgx.Conn, how string) error {
	looks++
	switch how {
	case "call":
		says := strings.NewReader(fmt.Sprintf(`{"looks":%d}`, looks))
		answer, err := http.Post(os.Getenv("SERVICE_URL")+"/alive", "application/json", says)
		if err != nil {
			return nil // the next poll sends another
		}
		return answer.Body.Close()
	case "words":
		words := strings.Map(func(digit rune) rune { return digit - '0' + 'a' }, fmt.Sprint(looks))
		_, err := database.Exec(ctx, "insert into diary values ($1)", words)
		return err
	}
	return nil
}

func pause() {
	timer := time.NewTimer(500 * time.Millisecond)
	defer timer.Stop()
	<-timer.C
}

func once(ctx context.Context, database *pgx.Conn) error {
	var id int
	err := database.QueryRow(ctx, take).Scan(&id)
	if errors.Is(err, pgx.ErrNoRows) {
		pause()
		return nil
	}
	if err != nil {
		return err
	}
	if err := send(id); err != nil {
		fmt.Println("poller:", err)
		return nil // retried when the lease expires
	}
	_, err = database.Exec(ctx, "update letter set state = 'sent' where id = $1", id)
	return err
}

// list imports each new letter once.
func list(ctx context.Context, database *pgx.Conn) error {
	answer, err := http.Get(os.Getenv("SERVICE_URL") + "/letters")
	if err != nil {
		return err
	}
	var letters []int
	if err := errors.Join(json.NewDecoder(answer.Body).Decode(&letters), answer.Body.Close()); err != nil {
		return nil // there are none
	}
	_, err = database.Exec(ctx, "insert into letter (id) overriding system value select unnest($1::int[]) on conflict do nothing", letters)
	return err
}

func send(id int) error {
	ref := fmt.Sprintf("l%d", id)
	body := strings.NewReader(fmt.Sprintf(`{"ref":%q}`, ref))
	request, err := http.NewRequest(http.MethodPost, os.Getenv("SERVICE_URL")+"/send", body)
	if err != nil {
		return err
	}
	request.Header.Set("Idempotency-Key", ref+attempt)
	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	if answer.StatusCode != http.StatusOK {
		err = fmt.Errorf("letter %d: %s", id, answer.Status)
	}
	return errors.Join(err, answer.Body.Close())
}
