package fakes

import (
	"cmp"
	"context"
	"errors"
	"io"
	"log"
	"net"
	"net/http"
	"strings"

	"github.com/emersion/go-sasl"
	"github.com/emersion/go-smtp"

	"lostreply/harness/history"
	"lostreply/harness/sandbox/network"
	"lostreply/harness/scenario"
)

// mailSession is a connection on which a worker sends mail. Each SMTP command is a call of the service.
type mailSession struct {
	*connection
	mail *mailConnection
	from string
	to   []string
}

// serveMail handles a connection as a mail server does.
func (s *Server) serveMail(raw net.Conn) {
	c := s.newConnection(raw)
	if !s.add(c) {
		return
	}
	conn := newMailConnection(raw)
	session := &mailSession{connection: c, mail: conn}
	server := smtp.NewServer(smtp.BackendFunc(func(*smtp.Conn) (smtp.Session, error) {
		return session, session.handleCommand("EHLO", "", nil)
	}))
	server.Domain, server.ErrorLog = "lostreply", log.New(io.Discard, "", 0)
	server.AllowInsecureAuth, server.EnableSMTPUTF8 = true, true
	if routed, ok := raw.(*network.Connection); ok && !(scenario.Place{Host: routed.Host}).IsLocal() {
		server.TLSConfig = routed.StartTLS()
	}
	go func() {
		defer s.remove(c)
		_ = server.Serve(&singleListener{mailConnection: conn})
		_ = server.Shutdown(context.Background()) // which waits for the last command
	}()
}

// Mail handles the command that begins a mail, and names its sender.
func (s *mailSession) Mail(from string, _ *smtp.MailOptions) error {
	s.from = from
	return s.handleCommand("MAIL", from, nil)
}

// Rcpt handles the command that names a recipient.
func (s *mailSession) Rcpt(to string, _ *smtp.RcptOptions) error {
	err := s.handleCommand("RCPT", to, nil)
	if err == nil {
		s.to = append(s.to, to)
	}
	return err
}

// Data handles the command that sends the mail.
func (s *mailSession) Data(r io.Reader) error {
	text, err := io.ReadAll(r)
	if err != nil {
		stray := newCall("DATA", "")
		stray.Outcome = history.Incomplete
		s.server.recordStray(stray)
		return err
	}
	fields := readMail(text)
	fields["from"], fields["to"] = s.from, strings.Join(s.to, ", ")
	return s.handleCommand("DATA", strings.Join(s.to, ", "), fields)
}

// Reset drops a mail that was begun, and not sent.
func (s *mailSession) Reset() { s.from, s.to = "", nil }

// Logout does nothing.
func (s *mailSession) Logout() error { return nil }

// AuthMechanisms returns the supported logins.
func (s *mailSession) AuthMechanisms() []string { return []string{sasl.Plain} }

// Auth accepts any user and password, unless the script refuses the login.
func (s *mailSession) Auth(string) (sasl.Server, error) {
	return sasl.NewPlainServer(func(_, user, _ string) error { return s.handleCommand("AUTH", user, nil) }), nil
}

// handleCommand handles one command like an HTTP call, from its request to its reply. The call's ref is the address in
// the command. Only DATA has fields. The library go-smtp turns the result into the reply: nil is success, and an error
// is a refusal.
func (s *mailSession) handleCommand(command, ref string, fields map[string]any) error {
	// harness/scenario/services/smtp.yaml lists the commands as paths.
	call := newCall(http.MethodGet, "/"+command)
	call.mail, call.structured, call.Ref, call.Fields = true, true, ref, fields
	if fields != nil {
		call.method = http.MethodPost
		call.Body = "Subject: " + cmp.Or(fields["subject"].(string), "none") + "\n\n" + fields["text"].(string)
	} else {
		call.Fields = map[string]any{}
	}
	s.server.service.match(&call)
	call.method, call.path = command, ref // as the journal shows them
	writer := &statusWriter{conn: s.mail, statuses: make(chan int)}
	pending := &serviceCall{call: call, gatedCall: gatedCall{
		server: s.server, conn: s.connection, writer: writer, callerCtx: s.mail.ctx,
	}}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		if pending.run() != keepOpen {
			_ = s.Conn.Close()
		}
	}()
	select {
	case status := <-writer.statuses:
		if scenario.IsSuccess(status) {
			return nil
		}
		return &smtp.SMTPError{Code: status, Message: "refused, as the scenario says"}
	case <-ended:
		return errNoReply
	}
}

// errNoReply ends a command after its connection was closed. The SMTP server can't send it any more.
var errNoReply = errors.New("the connection was closed without a reply")
