package proxy_test

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"

	"lostreply/harness/history"
	"lostreply/harness/internal/proxy"
)

// speaking has requests in several protocols, each with its first readable text.
var speaking = []struct{ name, sent, want string }{
	{"MySQL's query", "\x1b\x00\x00\x00\x03INSERT INTO `orders` VALUES (7)", "INSERT INTO `orders` VALUES (7)"},
	{"MySQL's login", "\x85\xa2\xbf\x01\x00\x00\x00\x01\x21" +
		strings.Repeat("\x00", 23) + "shop\x00\x14a9Zq\xff", "shop"},
	{"MongoDB's message", "\x4b\x00\x00\x00\x07\x00\x00\x00\x00\x00\x00\x00\xdd\x07\x00\x00\x00\x00\x00\x00\x00" +
		"\x36\x00\x00\x00\x02insert\x00\x07\x00\x00\x00orders\x00", "insert"},
	{"AMQP's publish", "\x01\x00\x01\x00\x00\x00\x0d\x00\x3c\x00\x28\x00\x00\x00\x04jobs\x00\xce", "jobs"},
	{"a statement behind a comment", "\x03-- the app\nselect 1", "-- the app\nselect 1"},
	{"a short word", "PUB orders 5\r\n", "PUB orders 5\r\n"},
	{"numbers alone", "\x05\x00\x00\x00\x17\x01ab\x00\x01\x00", ""},
}

// lowerCase takes a whole text for the verb.
func lowerCase(text string) history.Command { return history.Command{Verb: strings.ToLower(text)} }

func TestTheFirstTextIsTheLabel(t *testing.T) {
	for _, each := range speaking {
		speaks := proxy.Peer("shop", proxy.Fallback(lowerCase))
		asked, size, err := speaks.Request([]byte(each.sent))
		want, onOneLine := strings.ToLower(each.want), strings.Join(strings.Fields(each.want), " ")
		if want == "" {
			want = "shop"
		}
		if err != nil || size != len(each.sent) || asked.Verb != want || asked.Detail != onOneLine {
			t.Errorf("%s: %q with %q, %d bytes, %v; want %q with %q",
				each.name, asked.Verb, asked.Detail, size, err, want, onOneLine)
		}
	}
}

func TestARequestEndsWithItsReply(t *testing.T) {
	speaks := proxy.Peer("shop", proxy.Fallback(lowerCase))
	greeting, _, _ := speaks.Reply([]byte("hello"), nil)
	first, _, _ := speaks.Request([]byte("insert"))
	more, _, _ := speaks.Request([]byte("and more"))
	reply, size, _ := speaks.Reply([]byte("done"), &first)
	next, _, _ := speaks.Request([]byte("insert"))
	if !reflect.DeepEqual(greeting, reply) || size != 4 || first.NoEvent || first.Replies != 1 || next.NoEvent ||
		!more.NoEvent || more.Replies != 0 {
		t.Errorf("asked were %+v, %+v and, after %d bytes, %+v", first, more, size, next)
	}
}

func TestEncryptedConnectionsHaveNoEvents(t *testing.T) {
	if asked, _, err := proxy.Peer("shop", proxy.Fallback(lowerCase)).
		Request([]byte("\x16\x03\x01\x00\xf4\x01")); err == nil {
		t.Errorf("a handshake is taken for %+v", asked)
	}
}

func TestEachStreamOfHTTP2IsOneRequest(t *testing.T) {
	sent := bytes.NewBufferString(http2.ClientPreface)
	var block bytes.Buffer
	frames, headers := http2.NewFramer(sent, nil), hpack.NewEncoder(&block)
	for _, stream := range []uint32{1, 3, 3} { // the second has its path from the table, and the third are trailers
		block.Reset()
		_ = headers.WriteField(hpack.HeaderField{Name: ":method", Value: "POST"})
		_ = headers.WriteField(hpack.HeaderField{Name: ":path", Value: "/shop.Billing/Charge"})
		_ = frames.WriteHeaders(http2.HeadersFrameParam{StreamID: stream, BlockFragment: block.Bytes()[:1]})
		_ = frames.WriteContinuation(stream, true, block.Bytes()[1:])
		_ = frames.WriteData(stream, false, []byte("message"))
	}
	speaks := proxy.Peer("billing", proxy.Fallback(lowerCase))
	var got []string
	for from, to := 0, len("PRI * HTTP/2"); to <= sent.Len(); to++ { // the rest comes byte by byte
		asked, size, err := speaks.Request(sent.Bytes()[from:to])
		if err != nil {
			t.Fatal(err)
		}
		if from += size; size > 0 && !asked.NoEvent {
			got = append(got, fmt.Sprint(asked.Key, " ", asked.Label()))
		}
	}
	for _, write := range []func() error{
		func() error { return frames.WriteSettings() },
		func() error { return frames.WriteHeaders(http2.HeadersFrameParam{StreamID: 3, EndHeaders: true}) },
		func() error { return frames.WriteHeaders(http2.HeadersFrameParam{StreamID: 3, EndHeaders: true}) },
		func() error { return frames.WriteRSTStream(1, http2.ErrCodeInternal) },
	} {
		sent.Reset()
		_ = write()
		if reply, _, _ := speaks.Reply(sent.Bytes(), nil); !reply.Pushed {
			got = append(got, fmt.Sprint("reply ", reply.Key))
		}
	}
	want := []string{"1 POST /shop.Billing/Charge", "3 POST /shop.Billing/Charge", "reply 3", "reply 1"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
