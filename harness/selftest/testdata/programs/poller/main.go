// Command poller sends letters in a loop: it leases one for a minute, calls $SERVICE_URL/send with its id as the key,
// and marks it as sent. It exits only on a database error.
//
// These flags add bugs:
//
//	--tries         limits how often a letter is leased
//	--taken=wait    waits at startup until no letter is leased
//	--taken=refuse  exits at startup if a letter is leased
//	--forgetful     uses a new key for each attempt
//	--hasty         retries at once with another key if there is no reply
//	--newest        polls only for ids above the highest so far
//
// These change how it polls:
//
//	--listed       fetches new letters from $SERVICE_URL/letters
//	--counted      counts letters, and leases one only if there are any
//	--alive=call   sends a numbered heartbeat call before each poll
//	--alive=words  sends a heartbeat with different text each time
//
// These give other correct workers:
//
//	--taken=tell  reports leased letters to $ALERT_URL at startup, and exits if that fails
//	--asks        first asks $SERVICE_URL/send whether the letter was sent
//	--serve       accepts letters by POST on port 3000, sends them at once, and retries every few seconds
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
	            where tries < $1 and id > $2 and (state = 'new' or state = 'taken' and until < now())
	            order by id limit 1 for update skip locked) returning id`

func main() {
	tries := flag.Int("tries", 100, "how often a letter is taken")
	taken := flag.String("taken", "", "wait, refuse or tell: what to do at first while a letter is taken")
	forgetful := flag.Bool("forgetful", false, "a key for each attempt")
	listed := flag.Bool("listed", false, "take letters from a list, too")
	flag.BoolVar(&hasty, "hasty", false, "send again at once")
	serves := flag.Bool("serve", false, "take letters by POST")
	flag.BoolVar(&asks, "asks", false, "ask whether a letter is sent")
	flag.BoolVar(&newest, "newest", false, "look only for higher numbers")
	alive := flag.String("alive", "", "call or words: how to say before each look that it lives")
	counted := flag.Bool("counted", false, "count letters before taking one")
	flag.Parse()
	if *forgetful {
		attempt = rand.Text()
	}
	ctx := context.Background()
	database, err := pgx.Connect(ctx, os.Getenv("DATABASE_URL"))
	for begun := *taken == ""; err == nil && !begun; {
		begun, err = begin(ctx, database, *taken)
	}
	if *serves && err == nil {
		err = serve(ctx)
	}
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
			err = errors.Join(err, once(ctx, database, *tries))
		} else {
			pause()
		}
	}
	fmt.Println("poller:", err)
	os.Exit(1)
}

// attempt is added to the letter's id to form the key.
var attempt string

// hasty, newest and asks are flags. seen is the highest id so far.
var (
	hasty, newest, asks bool
	seen                int
)

func begin(ctx context.Context, database *pgx.Conn, taken string) (bool, error) {
	var letters int
	err := database.QueryRow(ctx, "select count(*) from letter where state = 'taken'").Scan(&letters)
	if err != nil || letters == 0 {
		return true, err
	}
	switch taken {
	case "refuse":
		return false, fmt.Errorf("%d letters are taken", letters)
	case "tell":
		answer, err := http.Post(os.Getenv("ALERT_URL"), "text/plain", strings.NewReader("letters are taken"))
		if err == nil {
			err = answer.Body.Close()
		}
		return err == nil, err
	}
	pause()
	return false, nil
}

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

func once(ctx context.Context, database *pgx.Conn, tries int) error {
	var id int
	err := database.QueryRow(ctx, take, tries, seen).Scan(&id)
	if errors.Is(err, pgx.ErrNoRows) {
		pause()
		return nil
	}
	if err != nil {
		return err
	}
	if newest {
		seen = id
	}
	err = send(id)
	if err != nil && hasty {
		attempt = rand.Text()
		err = send(id)
	}
	if err != nil {
		fmt.Println("poller:", err)
		return nil // retried when the lease expires
	}
	_, err = database.Exec(ctx, "update letter set state = 'sent' where id = $1", id)
	return err
}

// serve accepts and sends letters. A timer retries unsent ones. It stores no timestamps.
func serve(ctx context.Context) error {
	work := func(adds string) error {
		database, err := pgx.Connect(ctx, os.Getenv("DATABASE_URL"))
		if err != nil {
			return err
		}
		defer database.Close(ctx)
		if _, err := database.Exec(ctx, adds); err != nil {
			return err
		}
		rows, _ := database.Query(ctx, "select id from letter where state = 'new'")
		left, err := pgx.CollectRows(rows, pgx.RowTo[int])
		for _, id := range left {
			if err == nil {
				err = send(id)
			}
			if err == nil {
				_, err = database.Exec(ctx, "update letter set state = 'sent' where id = $1", id)
			}
		}
		return err
	}
	go func() {
		for range time.Tick(8 * time.Second) {
			if err := work(""); err != nil {
				fmt.Println("poller:", err)
			}
		}
	}()
	return http.ListenAndServe(":3000", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if err := work("insert into letter default values"); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	}))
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
	if asks {
		answer, err := http.Get(os.Getenv("SERVICE_URL") + "/send?sent=" + ref)
		if err != nil {
			return err
		}
		var sent []string
		if errors.Join(json.NewDecoder(answer.Body).Decode(&sent), answer.Body.Close()) == nil && len(sent) > 0 {
			return nil
		}
	}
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
