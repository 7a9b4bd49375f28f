package s3

import (
	"bufio"
	"bytes"
	"cmp"
	"io"
	"net/http"
	"regexp"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/proxy"
	"lostreply/harness/internal/store"
)

// protocol implements proxy.Protocol for one S3 connection. It assumes no HTTP pipelining.
type protocol struct {
	doubts *store.EventGaps
	head   []byte // of a request whose client has waited for "100 Continue"; the server has not got it
	last   *request
}

func (*protocol) Server() string { return Kind.Name }

// isShort reports whether a message's body is certainly incomplete. It avoids parsing a large body repeatedly.
func isShort(data []byte, length int64, encodings []string) bool {
	return int64(len(data)) < length || len(encodings) > 0 && !bytes.HasSuffix(data, []byte("\r\n\r\n"))
}

func (p *protocol) Request(data []byte) (proxy.Request, int, error) {
	var head *http.Request
	start := data
	if p.head != nil {
		start = p.head
	}
	headSize, err := store.ParseHTTP(start, func(reader *bufio.Reader) (err error) {
		head, err = http.ReadRequest(reader)
		return err
	})
	if headSize == 0 || err != nil {
		return proxy.Request{}, 0, err
	}
	if p.head == nil && head.Header.Get("Expect") != "" && head.ContentLength != 0 {
		p.head = bytes.Clone(data[:headSize])
		return proxy.Request{
			NoEvent:     true,
			Replies:     1,
			Replacement: []byte(continueMethod + " / HTTP/1.1\r\n\r\n"),
		}, headSize, nil
	}
	if isShort(data, head.ContentLength, head.TransferEncoding) {
		return proxy.Request{}, 0, nil
	}
	whole := slices.Concat(p.head, data)
	size, err := store.ParseHTTP(whole, func(reader *bufio.Reader) (err error) {
		p.last, err = readRequest(reader)
		return err
	})
	if size == 0 || err != nil {
		return proxy.Request{}, 0, err
	}
	described := describe(p.last)
	described.Replacement, size, p.head = whole[:size], size-len(p.head), nil
	return described, size, nil
}

// describe classifies an S3 request by verb, such as "put" or "list", and by bucket.
func describe(r *request) proxy.Request {
	query := r.URL.Query()
	var verb, story string
	switch isUpload := query.Has("uploadId"); {
	case r.isAboutSettings() || r.key == "" && r.Method != http.MethodGet && r.Method != http.MethodPost:
		return proxy.Request{NoEvent: true, Replies: 1}
	case r.Method == http.MethodHead:
		verb = "head"
	case r.Method == http.MethodGet && (r.key == "" || isUpload):
		verb = "list"
	case r.Method == http.MethodGet:
		verb = "get"
	case query.Has("uploads"):
		verb, story = "begin-upload", "begins an upload to "
	case isUpload && r.Method == http.MethodPut:
		verb, story = "upload-part", "uploads a part to "
	case isUpload && r.Method == http.MethodPost:
		verb, story = "complete-upload", "completes its upload to "
	case isUpload:
		verb, story = "abort-upload", "aborts an upload to "
	case r.Method == http.MethodDelete || query.Has("delete"):
		verb, story = "delete", "deletes an object in "
	case r.Header.Get("X-Amz-Copy-Source") != "":
		verb, story = "copy", "copies an object to "
	default:
		verb, story = "put", "puts an object into "
	}
	described := proxy.Request{
		Command: history.Command{Verb: verb, Object: r.bucket}, Aliases: []string{verb}, Item: r.key, Replies: 1,
		Access: history.Reads, Raw: history.RawText(r.key + "\n" + textOf(r.body)),
	}
	if story != "" {
		described.Access, described.Story = history.Changes, story+r.bucket
	}
	return described
}

var errorCode = regexp.MustCompile(`<Code>(\w+)</Code>`)

func (p *protocol) Reply(data []byte, _ *proxy.Request) (reply proxy.Reply, size int, err error) {
	size, err = store.ParseHTTP(data, func(reader *bufio.Reader) error {
		var to *http.Request
		if p.last != nil {
			to = p.last.Request
		}
		response, err := http.ReadResponse(reader, to)
		if err != nil {
			return err
		}
		if response.Body != http.NoBody && isShort(data, response.ContentLength, nil) {
			return io.ErrUnexpectedEOF
		}
		body, err := io.ReadAll(response.Body)
		if response.StatusCode >= http.StatusBadRequest {
			reply.Error = cmp.Or(string(errorCode.ReplaceAll(errorCode.Find(body), []byte("$1"))), response.Status[:3])
		}
		return err
	})
	if reply.Error == notImplemented {
		p.doubts.Add("lostreply's S3 can't do " + p.last.Method + " " + p.last.URL.Path + "?" + p.last.URL.RawQuery)
	}
	return reply, size, err
}

// Failure returns an error such as SlowDown, with the status that Amazon gives it.
func (p *protocol) Failure(code string, _ *proxy.Request) (errorReply, substitute []byte) {
	status := map[string]int{
		"AccessDenied": 403, "NoSuchKey": 404, "InternalError": 500, "ServiceUnavailable": 503, "SlowDown": 503,
	}[code]
	return p.last.refusal(cmp.Or(status, http.StatusBadRequest), code), []byte(continueMethod + " / HTTP/1.1\r\n\r\n")
}
