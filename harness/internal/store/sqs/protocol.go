package sqs

import (
	"bufio"
	"bytes"
	"io"
	"net/http"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/proxy"
	"lostreply/harness/internal/store"
)

// protocol implements proxy.Protocol for one SQS connection. It assumes no HTTP pipelining.
type protocol struct {
	server *server
	doubts *store.EventGaps
	last   *request
}

// events maps each SQS action that is recorded and can receive faults to its verb and its role, such as publish or
// acknowledge. Batch actions use the entry of the single action.
var events = map[string]struct {
	verb string
	history.Handling
}{
	"SendMessage": {"send", history.Publishes},
	receiveAction: {"receive", history.Receives},
	"DeleteMessage": {
		"delete",
		history.Acknowledges,
	},
	"ChangeMessageVisibility": {"change-visibility", history.Returns},
}

func (*protocol) Server() string { return Kind.Name }

func (p *protocol) Request(data []byte) (proxy.Request, int, error) {
	var req *request
	size, err := store.ParseHTTP(data, func(reader *bufio.Reader) (err error) {
		req, err = readRequest(reader)
		return err
	})
	if size == 0 || err != nil {
		return proxy.Request{}, 0, err
	}
	p.last = req
	event, isEvent := events[strings.TrimSuffix(req.action, "Batch")]
	if !isEvent {
		return proxy.Request{NoEvent: true, Replies: 1}, size, nil
	}
	described := proxy.Request{
		Command: history.Command{Verb: event.verb, Object: req.queueName()}, Aliases: []string{event.verb}, Replies: 1,
		Access: history.Changes, Handling: event.Handling, Story: event.Story(req.queueName()),
		Blocking: req.action == receiveAction, IsBatch: event.Handling == history.Publishes && len(req.Entries) > 1,
	}
	if bodies := p.bodiesOf(req); bodies != "" {
		described.Raw, described.Detail = history.RawText(bodies), proxy.DetailOf(bodies)
	}
	return described, size, nil
}

// bodiesOf returns the bodies of the messages that a request is about.
func (p *protocol) bodiesOf(req *request) string {
	p.server.mutex.Lock()
	defer p.server.mutex.Unlock()
	var bodies []string
	for _, each := range append(slices.Clone(req.Entries), req.entry) {
		if m := p.server.messageOf(each.ReceiptHandle); m != nil {
			each = m.entry
		}
		bodies = append(bodies, each.MessageBody)
	}
	return history.Truncate(strings.TrimSpace(strings.Join(bodies, "\n")), history.MaxShownBytes)
}

func (p *protocol) Reply(data []byte, req *proxy.Request) (reply proxy.Reply, size int, err error) {
	size, err = store.ParseHTTP(data, func(reader *bufio.Reader) error {
		response, err := http.ReadResponse(reader, nil)
		if err != nil {
			return err
		}
		body, err := io.ReadAll(response.Body)
		reply.Error, _, _ = strings.Cut(response.Header.Get(errorHeader), ";")
		if req != nil && req.Blocking {
			reply.Idle = !bytes.Contains(body, []byte("ReceiptHandle"))
		}
		if req != nil && req.Blocking && !reply.Idle {
			reply.Raw = history.RawText(history.Truncate(body, history.MaxShownBytes))
		}
		return err
	})
	if reply.Error == unsupported {
		p.doubts.Add("lostreply's SQS has no action " + p.last.action)
	}
	return reply, size, err
}

// Failure returns an error response with a code such as RequestThrottled. Transient server errors get a 5xx status.
func (p *protocol) Failure(code string, _ *proxy.Request) (errorReply, substitute []byte) {
	substitute = []byte("GET /?Action=ListQueues HTTP/1.1\r\nHost: sqs\r\n\r\n")
	if last := len(p.last.Entries) - 1; code == history.OneOfBatch && last > 0 {
		others := *p.last
		others.Entries = others.Entries[:last]
		var result fields
		var refused *refusal
		p.server.change(func() { result, refused = p.server.do(&others) })
		if failed, ok := result["Failed"].([]fields); ok {
			result["Failed"] = append(failed,
				fields{"Id": p.last.Entries[last].ID, "SenderFault": false, "Code": "InternalError"})
		}
		return p.last.reply(result, refused, http.StatusBadRequest), substitute
	}
	status := http.StatusBadRequest
	switch code {
	case "InternalError", "InternalFailure":
		status = http.StatusInternalServerError
	case "ServiceUnavailable":
		status = http.StatusServiceUnavailable
	}
	return p.last.reply(nil, &refusal{code, "lostreply: this request fails, as the scenario says"}, status), substitute
}
