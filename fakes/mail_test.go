package fakes_test

import (
	"context"
	"fmt"
	"net/smtp"
	"os"
	"strings"
	"testing"

	"lostreply/harness/fault"
	"lostreply/harness/history"
	"lostreply/harness/realtime"
	"lostreply/harness/scenario"
)

// newMailService makes a service that speaks SMTP.
func newMailService(t *testing.T, script string, policy fault.Policy) *testService {
	t.Helper()
	defined, err := os.ReadFile("../harness/scenario/services/smtp.yaml")
	if err != nil {
		t.Fatal(err)
	}
	return newTestService(t, scenario.MailName, string(defined), script, policy)
}

const receipt = "Subject: =?utf-8?q?Receipt_f=C3=BCr_7?=\r\nContent-Type: multipart/alternative; boundary=x\r\n\r\n" +
	"--x\r\nContent-Type: text/plain\r\nContent-Transfer-Encoding: quoted-printable\r\n\r\n" +
	"You paid 49=\r\n EUR.\r\n--x\r\nContent-Type: text/html\r\n\r\n<p>49\r\n--x--\r\n"

// mail sends a receipt. It returns "sent" or the error.
func (s *testService) mail(to ...string) string {
	err := smtp.SendMail(strings.TrimPrefix(s.url, "http://"), smtp.PlainAuth("", "shop", "secret", "127.0.0.1"),
		"shop@example.com", to, []byte(receipt))
	if err != nil {
		return err.Error()
	}
	return "sent"
}

func TestTheJournalHasEachMailAndItsReceivers(t *testing.T) {
	s := newMailService(t, "", nil)
	if got := s.mail("ann@example.com", "bob@example.com"); got != "sent" {
		t.Fatal(got)
	}
	var calls []string
	for _, record := range s.Journal() {
		calls = append(calls, record.Name+" "+record.Ref)
	}
	last := s.Journal()[len(calls)-1]
	if got := strings.Join(calls, ", "); got != "hello , login shop, from shop@example.com, to ann@example.com, "+
		"to bob@example.com, send ann@example.com, bob@example.com" {
		t.Errorf("the calls are %s", got)
	}
	if last.Body != "Subject: Receipt für 7\n\nYou paid 49 EUR." || last.ID != "mail-1" || !last.Accepted {
		t.Errorf("the mail is %+v", last)
	}
}

func TestAnyCommandOfAMailCanBeRefused(t *testing.T) {
	for script, want := range map[string]string{
		"hello: [{answer: {status: 421}}]":                                "421",
		"login: [{answer: {status: 535}}]":                                "535",
		"from: [{answer: {status: 550}}]":                                 "550",
		"to: [{ref: ann@example.com, answer: {status: 550}}]":             "550",
		"send: [{accept: false, answer: {status: 451}}]":                  "451",
		"to: [{request: 1, answer: reset}]":                               "EOF",
		"to: [{ref: eve@example.com, request: 1, answer: {status: 550}}]": "sent",
	} {
		got := newMailService(t, script, nil).mail("ann@example.com")
		if !strings.HasPrefix(got, want) && !(want == "EOF" && strings.Contains(got, "reset")) {
			t.Errorf("with %s: %s, want %s", script, got, want)
		}
	}
}

func TestTheReplyToAMailCanBeLost(t *testing.T) {
	policy := newHoldAt("smtp.send", history.Reply)
	s := newMailService(t, "", policy)
	sent := make(chan string, 1)
	go func() { sent <- s.mail("ann@example.com") }()
	s.awaitReached(policy.breakpoint)
	s.resolve(policy.breakpoint, fault.Target.Sever)
	s.awaitDone(policy.breakpoint)
	if got := <-sent; got != "EOF" {
		t.Errorf("the worker got %s", got)
	}
	if last := s.Journal()[len(s.Journal())-1]; last.Outcome != history.Severed || !last.Accepted {
		t.Errorf("the mail is %+v", last)
	}
}

func TestAMailConnectionEndsWhenItsWorkerHangsUp(t *testing.T) {
	s := newMailService(t, "from: [{answer: hang}]", nil)
	client, err := smtp.Dial(strings.TrimPrefix(s.url, "http://"))
	if err != nil {
		t.Fatal(err)
	}
	if err := client.Hello("shop"); err != nil {
		t.Fatal(err)
	}
	go func() { _ = client.Mail("shop@example.com") }()
	ctx, cancel := realtime.WithDeadline(context.Background(), patience)
	defer cancel()
	err = realtime.Until(ctx, func(context.Context) (bool, error) {
		journal := s.Journal()
		return journal[len(journal)-1].Outcome == history.Hung, nil
	})
	if err != nil {
		t.Fatal(err)
	}
	_ = client.Close()
	if err := s.trySettle(ctx); err != nil {
		t.Error(err)
	}
}

// login is the mechanism LOGIN, which net/smtp lacks. Some clients send the user at once.
type login struct{ first []byte }

func (l login) Start(*smtp.ServerInfo) (string, []byte, error) { return "LOGIN", l.first, nil }

func (login) Next(challenge []byte, _ bool) ([]byte, error) {
	return map[string][]byte{"Username:": []byte("my shop"), "Password:": []byte("secret")}[string(challenge)], nil
}

func TestEachLoginIsAcceptedUnlessTheScriptRefusesIt(t *testing.T) {
	for _, auth := range []smtp.Auth{login{}, login{[]byte("my shop")}, smtp.CRAMMD5Auth("my shop", "secret")} {
		for script, want := range map[string]string{"": "<nil>", "login: [{ref: my shop, answer: {status: 535}}]": "535"} {
			address := strings.TrimPrefix(newMailService(t, script, nil).url, "http://")
			err := smtp.SendMail(address, auth, "shop@example.com", []string{"ann@example.com"}, []byte(receipt))
			if !strings.HasPrefix(fmt.Sprint(err), want) {
				t.Errorf("%#v with %q: %v, want %s", auth, script, err, want)
			}
		}
	}
}
