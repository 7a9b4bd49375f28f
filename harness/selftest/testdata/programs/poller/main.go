// Command poller sends letters, one after the other and without end: it takes one for a minute,
// calls $SERVICE_URL/send with its number as the key, and marks it. It ends by itself only when
// something is wrong with its database.
//
// Flags make it go wrong: --tries bounds how often a letter is taken; with --taken=wait or
// --taken=refuse it begins only when no letter is taken, and waits for that or ends. With --forgetful each
// attempt has a key of its own. With --listed it asks $SERVICE_URL/letters for new ones. With --hasty it sends a
// letter again at once, by another key, when no answer comes. With --newest it looks only for letters with a higher
// number than those that it has seen.
//
// With --alive=call or --alive=words it says before each look that it lives: by a call with a number, or in other words
// each time. With --counted it counts letters, and takes one only if there are some.
//
// Others make it another good worker. With --taken=tell it tells $ALERT_URL of letters that are taken when it
// begins, and ends if nobody hears it. With --asks it asks $SERVICE_URL/send first whether a letter is sent. With
// --serve it takes letters by POST at port 3000, sends them at once, and looks every few seconds for those left.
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

// attempt is what a key has besides the letter's number.
var attempt string

// hasty, newest and asks are flags, seen the highest number so far.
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

// looks is how often it has looked for letters.
var looks int

// live says that it lives.
func live(ctx context.Context, database *pgx.Conn, how string) error {
	looks++
	switch how {
	case "call":
		says := strings.NewReader(fmt.Sprintf(`{"looks":%d}`, looks))
		answer, err := http.Post(os.Getenv("SERVICE_URL")+"/alive", "application/json", says)
		if err != nil {
			return nil // it is said again with the next look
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
	timer := time.NewTimer(20 * time.Millisecond)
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
		return nil // it is tried again when its minute is over
	}
	_, err = database.Exec(ctx, "update letter set state = 'sent' where id = $1", id)
	return err
}

// serve takes letters in, and sends them; its timer, those that are left. It notes no times.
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

// list takes new letters in, each once.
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
