package fakes_test

import (
	"bytes"
	"context"
	"net"
	"net/http"
	"strings"
	"testing"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/encoding/gzip"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/emptypb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"lostreply/fakes"
	"lostreply/harness/fault"
	"lostreply/harness/history"
)

// gRPC calls share a connection. A call that is held or canceled must not affect the others.
func TestAHeldGRPCCallCountsEvenIfItIsCanceled(t *testing.T) {
	t.Parallel()
	held := newHoldAt("payments.charge", history.Request)
	s := newTestService(t, "payments", "calls: {charge: {post: /shop.Payments/Charge}}", "", held)
	address, clear := strings.TrimPrefix(s.url, "http://"), grpc.WithTransportCredentials(insecure.NewCredentials())
	conn, err := grpc.NewClient(address, clear)
	if err != nil {
		t.Fatal(err)
	}
	charge := func(ctx context.Context) codes.Code {
		return status.Code(conn.Invoke(ctx, "/shop.Payments/Charge", &emptypb.Empty{}, &emptypb.Empty{}))
	}
	ctx, stop := context.WithCancel(context.Background())
	first := make(chan codes.Code)
	go func() { first <- charge(ctx) }()
	s.awaitReached(held.breakpoint)
	if code := charge(context.Background()); code != codes.OK {
		t.Errorf("a call beside a held call: %v", code)
	}
	stop()
	if code := <-first; code != codes.Canceled {
		t.Errorf("a canceled call: %v", code)
	}
	s.resolve(held.breakpoint, fault.Target.Release)
	s.awaitDone(held.breakpoint)
	if err := conn.Close(); err != nil {
		t.Fatal(err)
	}
	s.settle()
	if journal := s.Journal(); len(journal) != 2 || !journal[1].Accepted || journal[1].Outcome != history.Replied {
		t.Errorf("want two accepted calls: %+v", journal)
	}
}

// JavaScript clients decode only mandatory escapes, so an escaped "?" would stay %3F.
func TestGRPCErrorMessageIsMinimallyEscaped(t *testing.T) {
	t.Parallel()
	s := newTestService(t, "payments", "calls: {charge: {post: /shop.Payments/Charge}}",
		`charge: [{accept: false, answer: {status: UNAVAILABLE, body: "100% büsy, sorry?"}}]`, nil)
	own := &http.Transport{Protocols: new(http.Protocols)}
	own.Protocols.SetUnencryptedHTTP2(true)
	defer own.CloseIdleConnections()
	client := http.Client{Transport: own}
	reply, err := client.Post(s.url+"/shop.Payments/Charge", "application/grpc", bytes.NewReader(make([]byte, 5)))
	if err != nil {
		t.Fatal(err)
	}
	_ = reply.Body.Close()
	if got, want := reply.Header.Get("Grpc-Message"), "100%25 b%C3%BCsy, sorry?"; got != want {
		t.Errorf("the message is %s, want %s", got, want)
	}
}

func TestSettleWaitsForGRPCCallsSentJustBeforeTheEnd(t *testing.T) {
	var sent, head bytes.Buffer
	sent.WriteString(http2.ClientPreface)
	frames, fields := http2.NewFramer(&sent, nil), hpack.NewEncoder(&head)
	for _, field := range [][2]string{
		{":method", "POST"}, {":scheme", "http"}, {":path", "/shop.Payments/Charge"}, {":authority", "x"},
		{"content-type", "application/grpc"},
	} {
		_ = fields.WriteField(hpack.HeaderField{Name: field[0], Value: field[1]})
	}
	_ = frames.WriteSettings()
	_ = frames.WriteHeaders(http2.HeadersFrameParam{StreamID: 1, BlockFragment: head.Bytes(), EndHeaders: true})
	_ = frames.WriteData(1, true, make([]byte, 5)) // an empty message

	s := newTestService(t, "payments", "calls: {charge: {post: /shop.Payments/Charge}}", "", nil)
	for i := range 500 {
		conn, err := net.Dial("tcp", strings.TrimPrefix(s.url, "http://"))
		if err != nil {
			t.Fatal(err)
		}
		if i%2 == 0 { // as in the same test for HTTP/1.1
			_ = conn.(*net.TCPConn).SetLinger(0)
		}
		_, _ = conn.Write(sent.Bytes())
		_ = conn.Close()
		s.settle()
		if got := s.Counts(); got.Requests != i+1 || got.Effects != i+1 {
			t.Fatalf("after %d calls: %+v", i+1, got)
		}
	}
}

func TestAGRPCMessageThatIsTooLongIsRefused(t *testing.T) {
	t.Parallel()
	for _, options := range [][]grpc.CallOption{nil, {grpc.UseCompressor(gzip.Name)}} {
		s := newTestService(t, "payments", "calls: {charge: {post: /shop.Payments/Charge}}", "", nil)
		conn, err := grpc.NewClient(strings.TrimPrefix(s.url, "http://"),
			grpc.WithTransportCredentials(insecure.NewCredentials()))
		if err != nil {
			t.Fatal(err)
		}
		message := wrapperspb.Bytes(make([]byte, 2*fakes.MaxBodyBytes))
		err = conn.Invoke(t.Context(), "/shop.Payments/Charge", message, &emptypb.Empty{}, options...)
		_ = conn.Close()
		s.settle()
		got := s.Journal()
		if err == nil || len(got) != 1 || !strings.Contains(got[0].Call.Violation, "is longer than") {
			t.Errorf("compressed: %t: the client got %v, and the journal has %+v", options != nil, err, s.Counts())
		}
	}
}
