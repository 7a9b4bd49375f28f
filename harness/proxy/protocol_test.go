package proxy_test

import (
	"reflect"
	"strings"
	"testing"

	"lostreply/harness/history"
	"lostreply/harness/proxy"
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
			t.Errorf("%s: %q with %q, %d bytes, %v; want %q with %q", each.name, asked.Verb, asked.Detail, size, err, want,
				onOneLine)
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

func TestEncryptedConnectionsAndHTTP2HaveNoEvents(t *testing.T) {
	for _, sent := range []string{"\x16\x03\x01\x00\xf4\x01", "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"} {
		speaks := proxy.Peer("shop", proxy.Fallback(lowerCase))
		if asked, _, err := speaks.Request([]byte(sent)); err == nil {
			t.Errorf("%q is taken for %+v", sent, asked)
		}
	}
}
