package relay

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"

	"lostreply/examples/systems/program"
)

const (
	maxAnswerBytes = 1 << 20
	// itemHeader carries the item's id, so the sink can detect a redelivery.
	itemHeader = "Item-Id"
)

// Sink is the receiver of items, over HTTP. It accepts POST /deliver with
//
//	{"item": ID, "tenant": TENANT, "event": EVENT}
//
// and GET /acks?item=ID, and replies to both with a 2xx status and
//
//	{"acks": [ID, …]}
//
// Each id is an ACK, for this item or an earlier one. A 2xx status alone is not an ACK.
type Sink struct {
	base   string
	buffer SendBuffer
}

// NewSink returns a Sink for a base URL. If askedBytes is above 0, it requests a send buffer of that size, and refuses
// deliveries larger than the effective buffer.
func NewSink(base string, askedBytes int) (*Sink, error) {
	parsed, err := url.Parse(base)
	if err != nil || parsed.Host == "" {
		return nil, fmt.Errorf("%w: sink URL %q is none: %v", ErrSettings, base, err)
	}
	sink := &Sink{base: base}
	if askedBytes < 0 {
		return nil, fmt.Errorf("%w: a send buffer of %d bytes", ErrSettings, askedBytes)
	}
	if askedBytes > 0 {
		if sink.buffer, err = tryBuffer(askedBytes); err != nil {
			return nil, err
		}
	}
	return sink, nil
}

// Buffer is the send buffer of the connections; zero if no size was requested.
func (s *Sink) Buffer() SendBuffer { return s.buffer }

// answer is the result of one call.
type answer struct {
	acks []string
	// problem says why the call failed. It is empty if the sink only withheld an ACK.
	problem string
	// isRefusal marks a permanent refusal: a retry can't help.
	isRefusal bool
}

func (s *Sink) deliver(ctx context.Context, item *claimed, timeout time.Duration) answer {
	body, err := json.Marshal(struct {
		Item   string          `json:"item"`
		Tenant string          `json:"tenant"`
		Event  json.RawMessage `json:"event"`
	}{item.id, item.tenant, item.body})
	if err != nil {
		return answer{problem: fmt.Sprintf("write the delivery: %v", err)}
	}
	if most := s.buffer.capacity(); most > 0 && len(body) > most {
		return answer{isRefusal: true, problem: fmt.Sprintf(
			"%d bytes are more than the send buffer in effect, %d", len(body), most)}
	}
	return s.call(ctx, http.MethodPost, "/deliver", item.id, body, timeout)
}

// ask queries an item's ACKs without delivering it.
func (s *Sink) ask(ctx context.Context, id string, timeout time.Duration) answer {
	path := "/acks?" + url.Values{"item": {id}}.Encode()
	return s.call(ctx, http.MethodGet, path, id, nil, timeout)
}

func (s *Sink) call(
	ctx context.Context, method, path, id string, body []byte, timeout time.Duration,
) answer {
	target := strings.TrimSuffix(s.base, "/") + path
	request, err := http.NewRequestWithContext(ctx, method, target, bytes.NewReader(body))
	if err != nil {
		return answer{problem: fmt.Sprintf("make the call: %v", err)}
	}
	request.GetBody = nil // keeps net/http from resending it
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set(itemHeader, id)
	var dialer net.Dialer
	if s.buffer.AskedBytes > 0 {
		dialer.Control = s.buffer.control
	}
	response, err := program.OneRequestClient(dialer, timeout).Do(request)
	if err != nil {
		return answer{problem: fmt.Sprintf("no answer: %v", shortened(err))}
	}
	defer response.Body.Close()
	return readAnswer(response)
}

// shortened strips the URL and ports, which differ between runs.
func shortened(err error) error {
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return os.ErrDeadlineExceeded
	}
	if wrapped, ok := errors.AsType[*url.Error](err); ok {
		return wrapped.Err
	}
	return err
}

// readAnswer takes ACKs only from a complete 2xx reply. 408, 429 and 5xx are temporary; any other 4xx is permanent.
func readAnswer(response *http.Response) answer {
	status := response.StatusCode
	if status < 200 || status > 299 {
		ofTheMoment := status == http.StatusRequestTimeout || status == http.StatusTooManyRequests
		return answer{
			problem:   fmt.Sprintf("refused with status %d", status),
			isRefusal: status >= 400 && status < 500 && !ofTheMoment,
		}
	}
	content, err := io.ReadAll(io.LimitReader(response.Body, maxAnswerBytes))
	if err != nil {
		return answer{problem: fmt.Sprintf("the answer broke off: %v", err)}
	}
	var said struct {
		ACKs *[]string `json:"acks"`
	}
	if err := json.Unmarshal(content, &said); err != nil || said.ACKs == nil {
		return answer{problem: "the answer is no list of ACKs"}
	}
	return answer{acks: *said.ACKs}
}
