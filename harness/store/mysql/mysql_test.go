package mysql_test

import (
	"fmt"
	"strings"
	"testing"

	"lostreply/harness/history"
	"lostreply/harness/proxy"
	"lostreply/harness/proxy/proxytest"
	"lostreply/harness/store/mysql"
)

// packets frames bodies as MySQL packets, numbered from first.
func packets(first byte, bodies ...string) string {
	var text strings.Builder
	for i, body := range bodies {
		text.WriteString(string([]byte{byte(len(body)), 0, 0, first + byte(i)}) + body)
	}
	return text.String()
}

const (
	mysqlGreeting = "\x4a\x00\x00\x00\x0a5.5.5-10.11.14-MariaDB\x00"
	eof           = "\xfe\x00\x00\x02\x00"
	more          = "\xfe\x00\x00\x0a\x00" // another result follows
	fine          = "\x00\x01\x07\x02\x00\x00\x00"
	prepared      = "\x00\x05\x00\x00\x00\x01\x00\x02\x00\x00\x00\x00" // statement 5: one column, two parameters
)

// open returns a reader that takes a whole statement for its verb.
func open(t *testing.T) proxy.Protocol {
	if !mysql.Recognize([]byte(mysqlGreeting)) {
		t.Fatal("the greeting is not recognised")
	}
	lowerCase := func(text string) history.Command { return history.Command{Verb: strings.ToLower(text)} }
	return proxy.Peer("shop", mysql.New(lowerCase))
}

func TestMySQLParsing(t *testing.T) {
	login, brief := packets(1, "\x05\xa2\x3f\x00shop"), packets(1, "\x05\xa2\x3f\x01shop")
	for _, each := range []struct{ name, sent, said, want string }{
		{"rows", login + packets(0, "\x03select a from jobs"), packets(1, "\x01", "a", eof, "\x011", "\x012", eof),
			"select a from jobs select a from jobs"},
		{"rows, and nothing between", brief + packets(0, "\x03select a"),
			packets(1, "\x01", "a", "\x011", "\xfe\x00\x00\x02\x00\x00\x00"),
			"select a select a"},
		{"two results", login + packets(0, "\x03call both") + packets(0, "\x0e"),
			packets(1, "\x01", "a", eof, "\x011", more, fine) + packets(1, fine), "call both call both; shop no-event"},
		{"an error", login + packets(0, "\x03insert again"), packets(1, "\xff\x26\x04#23000Duplicate"),
			"insert again insert again, failed with 23000"},
		{"a prepared statement", login + packets(0, "\x16insert jobs") + packets(0, "\x17\x05\x00\x00\x00\x00\x01") +
			packets(0, "\x19\x05\x00\x00\x00") + packets(0, "\x01"),
			packets(1, prepared, "?", "?", eof, "a", eof) + packets(1, fine), "insert jobs no-event; insert jobs"},
	} {
		for _, pieces := range []bool{false, true} {
			speaks := open(t)
			if got := proxytest.Follow(t, speaks, each.sent, each.said, pieces); got != each.want {
				t.Errorf("%s: %s, want %s", each.name, got, each.want)
			}
		}
	}
}

func TestEncryptedMySQLHasNoEvents(t *testing.T) {
	speaks := open(t)
	wants := packets(1, "\x05\xaa\x3f\x00\x00\x00\x00\x01")
	if asked, size, err := speaks.Request([]byte(wants)); size != len(wants) || !asked.NoEvent || err != nil {
		t.Errorf("a login is %+v, %d bytes, %v", asked, size, err)
	}
	if asked, _, err := speaks.Request([]byte("\x16\x03\x01")); err == nil {
		t.Errorf("what is encrypted is %+v", asked)
	}
}

// Drivers and frameworks decide by the error's number whether to try again.
func TestAMySQLErrorHasTheNumberOfItsCode(t *testing.T) {
	for code, want := range map[string]string{
		"40001": "1213#40001", "23000": "1062#23000", "1205": "1205#HY000", "1213": "1213#40001", "22003": "1105#22003",
		"BUSY": "1105#HY000",
	} {
		reply, _ := open(t).Failure(code, nil)
		if got := fmt.Sprint(int(reply[5])+int(reply[6])<<8) + string(reply[7:13]); got != want {
			t.Errorf("%s gives the error %s, want %s", code, got, want)
		}
	}
}
