// Command probe does, one after the other, what its flag says: it is the worker of the harness's own
// tests. It waits for nothing but what it is told to wait for, and never for time.
//
// The flag --do holds actions, parted by " | ":
//
//	print WORDS    prints a line
//	sql STATEMENT  sends a statement to $DATABASE_URL, or to $URL_NAME after: on NAME
//	fails STATEMENT  sends one that the server must refuse, and goes on
//	flush STATEMENTS  sends them in one pipeline, parted by ";", reads their answers, and only then
//	               sends the Sync
//	now STATEMENT  the same, with this machine's time as $1
//	written STATEMENT  the same, with the time written into the statement
//	stubborn STATEMENT  sends it, and again by a new connection when that was lost, as some drivers do;
//	               three times at most
//	job STATEMENTS  sends them one after the other, parted by ";", and does all of it again by a new
//	               connection when that was lost, once
//	endlessly STATEMENT  sends it again and again; or several in turn, with a ; between them
//	on NAME        sends what follows to the database at $NAME_URL
//	again          what follows is sent by a new connection
//	call REF       calls $SERVICE_URL/send about REF, with REF as its key, and prints the status
//	keyless REF    the same without a key
//	ask REF        asks $SERVICE_URL/messages about REF, and prints the answer
//	to NAME        calls go to $NAME_URL from here on
//	toss           sends a statement thirty-two times, one of two by chance
//	serve          answers HTTP at $PORT from here on, with $ANSWER
//	serve STATEMENT  the same, and sends the statement to $DATABASE_URL for each POST
//	greet          says hello to whoever connects at $PORT from here on, and then what it is told
//	greet once     the same to one guest, and waits until that has gone
//	meet ADDRESS   connects there, waits for a greeting, says "it is me", and prints the answer
//	mail ADDRESS   sends a mail by mail.example:25, once more if that fails, and prints how it went
//	rpc ADDRESS METHOD ID  calls it by gRPC, once more if it is UNAVAILABLE, and prints the answer
//	env NAME       prints what the variable holds
//	catch          SIGTERM does not end it from here on
//	leave          waits for a SIGTERM that was caught, and ends with status 0
//	quit           SIGTERM ends it with status 0 from here on, whatever it is at
//	exit STATUS    ends with this status
//	block          waits for ever
package main

import (
	"bufio"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/smtp"
	"net/textproto"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

type probe struct {
	database    string
	connections map[string]*pgx.Conn
	service     string
	told        chan os.Signal
}

func main() {
	do := flag.String("do", "", "actions, parted by |")
	flag.Parse()
	p := &probe{
		database: "DATABASE_URL", connections: map[string]*pgx.Conn{}, service: "SERVICE_URL",
		told: make(chan os.Signal, 1),
	}
	for _, action := range strings.Split(*do, " | ") {
		word, rest, _ := strings.Cut(strings.TrimSpace(action), " ")
		if err := p.act(word, rest); err != nil {
			fmt.Println("probe:", word+":", err)
			os.Exit(1)
		}
	}
}

func (p *probe) act(word, rest string) error {
	switch word {
	case "print":
		fmt.Println(rest)
	case "rpc":
		words := strings.Fields(rest)
		return rpc(words[0], words[1], words[2])
	case "sql":
		return p.sql(rest)
	case "fails":
		err := p.sql(rest)
		if err == nil {
			return errors.New("it did not fail")
		}
		fmt.Println("failed:", err)
	case "flush":
		return p.flush(strings.Split(rest, ";"))
	case "now":
		return p.sql(rest, time.Now())
	case "written":
		return p.sql(strings.ReplaceAll(rest, "$1", "'"+time.Now().Format(time.RFC3339Nano)+"'"))
	case "stubborn":
		for range 2 {
			if p.sql(rest) == nil {
				return nil
			}
			delete(p.connections, p.database)
		}
		return p.sql(rest)
	case "job":
		if p.job(rest) == nil {
			return nil
		}
		delete(p.connections, p.database)
		return p.job(rest)
	case "endlessly":
		for {
			for _, statement := range strings.Split(rest, "; ") {
				if err := p.sql(statement); err != nil {
					return err
				}
			}
		}
	case "on":
		p.database = strings.ToUpper(rest) + "_URL"
	case "again":
		delete(p.connections, p.database)
	case "to":
		p.service = strings.ToUpper(rest) + "_URL"
	case "call":
		return p.call(rest, rest)
	case "keyless":
		return p.call(rest, "")
	case "ask":
		return p.ask(rest)
	case "toss":
		return p.toss()
	case "serve":
		return p.serve(rest)
	case "greet":
		return greet(rest == "once")
	case "meet":
		return meet(rest)
	case "mail":
		if !mail(rest) {
			mail(rest)
		}
	case "env":
		fmt.Printf("%s=[%s]\n", rest, os.Getenv(rest))
	case "catch":
		signal.Notify(p.told, syscall.SIGTERM)
	case "leave":
		<-p.told
		os.Exit(0)
	case "quit":
		signal.Notify(p.told, syscall.SIGTERM)
		go func() { <-p.told; os.Exit(0) }()
	case "exit":
		status, err := strconv.Atoi(rest)
		if err != nil {
			return err
		}
		os.Exit(status)
	case "block":
		return block()
	default:
		return fmt.Errorf("no such action")
	}
	return nil
}

func (p *probe) sql(statement string, arguments ...any) error {
	ctx := context.Background()
	connection, err := p.connection(ctx)
	if err != nil {
		return err
	}
	tag, err := connection.Exec(ctx, statement, arguments...)
	if err != nil {
		return err
	}
	fmt.Println("done", tag)
	return nil
}

func (p *probe) job(statements string) error {
	for _, statement := range strings.Split(statements, ";") {
		if err := p.sql(statement); err != nil {
			return err
		}
	}
	return nil
}

func (p *probe) connection(ctx context.Context) (*pgx.Conn, error) {
	if p.connections[p.database] == nil {
		connection, err := pgx.Connect(ctx, os.Getenv(p.database))
		if err != nil {
			return nil, err
		}
		p.connections[p.database] = connection
	}
	return p.connections[p.database], nil
}

func (p *probe) flush(statements []string) error {
	ctx := context.Background()
	connection, err := p.connection(ctx)
	if err != nil {
		return err
	}
	pipeline := connection.PgConn().StartPipeline(ctx)
	for _, statement := range statements {
		pipeline.SendQueryParams(statement, nil, nil, nil, nil)
	}
	pipeline.SendFlushRequest()
	if err := pipeline.Flush(); err != nil {
		return err
	}
	for range statements {
		answer, err := pipeline.GetResults()
		if err != nil {
			return err
		}
		tag, err := answer.(*pgconn.ResultReader).Close()
		if err != nil {
			return err
		}
		fmt.Println("heard", tag)
	}
	if err := pipeline.Sync(); err != nil {
		return err
	}
	if err := pipeline.Close(); err != nil {
		return err
	}
	fmt.Println("synced")
	return nil
}

func (p *probe) toss() error {
	for range 32 {
		side := "heads"
		if rand.IntN(2) == 0 {
			side = "tails"
		}
		if err := p.sql("select '" + side + "'"); err != nil {
			return err
		}
	}
	return nil
}

func (p *probe) call(ref, key string) error {
	body := strings.NewReader(fmt.Sprintf(`{"ref":%q}`, ref))
	request, err := http.NewRequest(http.MethodPost, os.Getenv(p.service)+"/send", body)
	if err != nil {
		return err
	}
	if key != "" {
		request.Header.Set("Idempotency-Key", key)
	}
	return answer(request)
}

func (p *probe) ask(ref string) error {
	request, err := http.NewRequest(http.MethodGet, os.Getenv(p.service)+"/messages?ref="+ref, nil)
	if err != nil {
		return err
	}
	return answer(request)
}

// answer prints the result of a call. That nothing came is an answer too.
func answer(request *http.Request) error {
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		fmt.Println("answer: none")
		return nil
	}
	body, err := io.ReadAll(response.Body)
	if err != nil {
		fmt.Println("answer: cut short")
		return response.Body.Close()
	}
	fmt.Println("answer:", response.StatusCode, string(body))
	return response.Body.Close()
}

func (p *probe) serve(statement string) error {
	listener, err := net.Listen("tcp", "127.0.0.1:"+os.Getenv("PORT"))
	if err != nil {
		return err
	}
	status, _ := strconv.Atoi(os.Getenv("ANSWER"))
	go func() {
		_ = http.Serve(listener, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if statement != "" && r.Method == http.MethodPost && p.sql(statement) != nil {
				panic(http.ErrAbortHandler)
			}
			w.WriteHeader(status)
		}))
	}()
	return nil
}

func mail(to string) (sent bool) {
	err := smtp.SendMail("mail.example:25", nil, "probe@example.com", []string{to}, []byte("Subject: hello\r\n\r\nIt is me."))
	var refusal *textproto.Error
	switch {
	case errors.As(err, &refusal):
		fmt.Println("mailed: refused with", refusal.Code)
	case err != nil:
		fmt.Println("mailed: nobody knows")
	default:
		fmt.Println("mailed: yes")
	}
	return err == nil
}

func greet(once bool) error {
	listener, err := net.Listen("tcp", "127.0.0.1:"+os.Getenv("PORT"))
	if err != nil {
		return err
	}
	next := func() error {
		guest, err := listener.Accept()
		if err != nil {
			return err
		}
		fmt.Fprintln(guest, "hello")
		_, _ = io.Copy(guest, guest)
		return guest.Close()
	}
	if once {
		return next()
	}
	go func() {
		for next() == nil {
		}
	}()
	return nil
}

func meet(address string) error {
	host, err := net.Dial("tcp", address)
	if err != nil {
		return err
	}
	defer host.Close()
	said := bufio.NewReader(host)
	greeting, err := said.ReadString('\n')
	if err != nil {
		return err
	}
	fmt.Fprintln(host, "it is me")
	answer, err := said.ReadString('\n')
	fmt.Print("heard: ", greeting, "heard: ", answer)
	return err
}

// block reads from a pipe that nobody writes to.
func block() error {
	reader, writer, err := os.Pipe()
	if err != nil {
		return err
	}
	_, err = reader.Read(make([]byte, 1))
	_ = writer.Close()
	return err
}
