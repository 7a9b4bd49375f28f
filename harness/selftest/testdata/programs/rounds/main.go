// Command rounds does one thing again and again: rounds KIND COUNT. It fails if the clock moves much during a round.
// That may happen only if the run is idle, and here somebody is always at work.
package main

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/smtp"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/protobuf/types/known/structpb"
)

// limit is far more than all readings of the clock in one round add to it.
const limit = 500 * time.Millisecond

var ctx = context.Background()

// kinds return the function for one round.
var kinds = map[string]func() func() error{
	"query": func() func() error {
		db := must(pgx.Connect(ctx, os.Getenv("DATABASE_URL")))
		return func() error { return db.QueryRow(ctx, "select 1 + 1").Scan(new(int)) }
	},
	"login": func() func() error {
		return func() error { return must(pgx.Connect(ctx, "postgres://db.example/shop")).Close(ctx) }
	},
	"redis": func() func() error { // in two writes, of which TCP may keep the second back
		conn := must(net.Dial("tcp", "redis.example:6379"))
		_ = conn.(*net.TCPConn).SetNoDelay(false)
		replies := bufio.NewReader(conn)
		return func() error {
			must(io.WriteString(conn, "*2\r\n$4\r\nINCR\r\n"))
			must(io.WriteString(conn, "$1\r\nn\r\n"))
			_, err := replies.ReadString('\n')
			return err
		}
	},
	"call":    func() func() error { return post("https://pay.example/charges", false) },
	"connect": func() func() error { return post("https://pay.example/charges", true) },
	"peer":    func() func() error { return post("http://api.example/", false) },
	"grpc": func() func() error {
		conn := must(grpc.NewClient("passthrough:///rpc.example:443",
			grpc.WithTransportCredentials(credentials.NewTLS(&tls.Config{}))))
		return func() error { return conn.Invoke(ctx, "/Payments/Charge", &structpb.Struct{}, &structpb.Struct{}) }
	},
	"mail": func() func() error {
		return func() error {
			return smtp.SendMail("mail.example:25", nil, "shop@example.com", []string{"ann@example.com"}, []byte("Hi"))
		}
	},
	"print": func() func() error { // more than a pipe holds
		return func() error {
			_, err := fmt.Println(strings.Repeat("x", 100<<10))
			return err
		}
	},
	"exit": func() func() error {
		return func() error { return exec.Command(must(os.Executable()), "threads", "0").Run() }
	},
	"threads": func() func() error {
		for range 8 {
			started := make(chan bool)
			go func() {
				runtime.LockOSThread()
				started <- true
				time.Sleep(time.Hour)
			}()
			<-started
		}
		return nil
	},
	"serve": func() func() error {
		log.Fatal(http.ListenAndServe(":8080", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.RawQuery != "" {
				fmt.Fprint(w, "a body")
			}
		})))
		return nil
	},
	"tick": func() func() error {
		return func() error {
			time.Sleep(10 * time.Millisecond)
			return nil
		}
	},
}

func post(url string, closes bool) func() error {
	count := 0
	return func() error {
		count++
		request := must(http.NewRequest("POST", url+strings.Repeat("?a", count%2), strings.NewReader(strings.Repeat("{}", count%3%2))))
		request.Close = closes
		reply := must(http.DefaultClient.Do(request))
		_, err := io.Copy(io.Discard, reply.Body)
		return errors.Join(err, reply.Body.Close())
	}
}

func main() {
	time.AfterFunc(time.Hour, func() {}) // something to jump to
	round := kinds[os.Args[1]]()
	isStress := os.Getenv("BENCHMARK") == ""
	// Right after it has woken a thread, lostreply looks most often whether the run is idle again.
	wake := func() {
		if isStress {
			time.Sleep(time.Millisecond)
		}
	}
	defer wake()
	for i := range must(strconv.Atoi(os.Args[2])) {
		wake()
		began := time.Now()
		if err := round(); err != nil {
			log.Fatal(err)
		}
		if took := time.Since(began); took > limit && isStress {
			log.Fatalf("round %d took %s", i, took)
		}
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
