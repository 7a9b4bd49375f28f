// Command probe is the scriptable worker for lostreply's own tests. It waits only when an action says so.
//
// It runs the actions in --do, separated by " | ":
//
//	print WORDS            prints a line
//	sql STATEMENT          runs a statement on $DATABASE_URL
//	fails STATEMENT        like sql, but expects an error
//	flush STATEMENTS       pipelines them (separated by ";"), and reads the replies before sending Sync
//	now STATEMENT          like sql, with the machine's time as $1
//	written STATEMENT      like now, but inlines the time
//	stubborn STATEMENT     like sql, but reconnects and retries as some drivers do; three attempts at most
//	job STATEMENTS         runs them in order; if the connection is lost, reconnects and starts over once
//	endlessly STATEMENTS   runs them in a loop; one may be `sleep DURATION`
//	sleep DURATION         sleeps
//	on NAME                switches to the database at $NAME_URL
//	again                  switches to a new connection
//	call REF               calls $SERVICE_URL/send with REF as ref and key, and prints the status
//	keyless REF            like call, without a key
//	ask REF                queries $SERVICE_URL/messages for REF, and prints the reply
//	to NAME                switches to the service at $NAME_URL
//	toss                   runs 32 statements, each picked at random from two
//	serve                  starts an HTTP server on $PORT that replies with $ANSWER
//	serve STATEMENT        like serve, and runs the statement for each POST
//	greet                  starts a TCP server on $PORT that says hello, then echoes
//	greet once             like greet for one client, and waits until it disconnects
//	meet ADDRESS           connects, waits for a greeting, says "it is me", and prints the reply
//	mail ADDRESS           sends a mail through mail.example:25, retries once, and prints the result
//	rpc ADDRESS METHOD ID  makes a gRPC call, retries once on UNAVAILABLE, and prints the reply
//	env NAME               prints an environment variable
//	catch                  catches SIGTERM from now on
//	leave                  waits for a caught SIGTERM, then exits with status 0
//	quit                   from now on, exits with status 0 as soon as SIGTERM arrives
//	exit STATUS            exits with this status
//	block                  blocks forever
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

func sleep(text string) {
	length, err := time.ParseDuration(text)
	if err != nil {
		panic(err)
	}
	time.Sleep(length)
}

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
				if length, sleeps := strings.CutPrefix(statement, "sleep "); sleeps {
					sleep(length)
				} else if err := p.sql(statement); err != nil {
					return err
				}
			}
		}
	case "sleep":
		sleep(rest)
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

// answer prints the result of a call, even if there was no reply.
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
