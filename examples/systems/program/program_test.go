package program

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
)

// If the timeout started with the call, it could expire on a busy machine before the server gets the request.
func TestTheTimeoutIsForTheAnswer(t *testing.T) {
	came := make(chan struct{})
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		close(came)
		<-r.Context().Done()
	}))
	defer server.Close()
	client := OneRequestClient(net.Dialer{}, time.Nanosecond)
	if _, err := client.Get(server.URL); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("error %v, want %v", err, os.ErrDeadlineExceeded)
	}
	select {
	case <-came:
	case <-time.After(RequestAllowance):
		t.Error("the request was never sent")
	}
}

// net/http resends a request with an idempotency key if a reused connection is dead. This client reuses none.
func TestABrokenConnectionIsOneRequest(t *testing.T) {
	var calls atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if calls.Add(1) > 1 {
			panic(http.ErrAbortHandler)
		}
	}))
	defer server.Close()
	client := OneRequestClient(net.Dialer{}, time.Minute)
	for _, works := range []bool{true, false} {
		request, err := http.NewRequest(http.MethodPost, server.URL, strings.NewReader("body"))
		if err != nil {
			t.Fatal(err)
		}
		request.Header.Set("Idempotency-Key", "k")
		response, err := client.Do(request)
		if (err == nil) != works {
			t.Fatalf("error %v", err)
		}
		if works {
			response.Body.Close()
		}
	}
	if calls.Load() != 2 {
		t.Errorf("%d requests for 2 calls", calls.Load())
	}
}

func TestAnIdleWorkerEndsOnSIGTERM(t *testing.T) {
	pace := Pace{Poll: time.Hour}
	err := pace.Loop(context.Background(), func(context.Context) (bool, error) {
		return false, syscall.Kill(os.Getpid(), syscall.SIGTERM)
	}, func(err error) { t.Error(err) })
	if err != nil {
		t.Error(err)
	}
}
