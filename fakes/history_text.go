package fakes

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"unicode/utf8"

	"lostreply/harness/history"
	"lostreply/harness/scenario"
)

// secretHeaders are the headers with credentials. Their values are never shown.
var secretHeaders = map[string]bool{
	"Authorization": true, "Proxy-Authorization": true, "Cookie": true, "Set-Cookie": true,
}

// rawRequest is a request as the history shows it.
func rawRequest(r *http.Request, body []byte) history.RawText {
	return rawMessage(r.Method+" "+r.URL.RequestURI(), r.Header, body)
}

// rawReply is a reply as the history shows it.
func rawReply(status int, header http.Header, body []byte) history.RawText {
	line := strings.TrimSpace(fmt.Sprint(scenario.Status(status).Value(), " ", http.StatusText(status)))
	return rawMessage(line, header, body)
}

func rawMessage(firstLine string, header http.Header, body []byte) history.RawText {
	var text strings.Builder
	fmt.Fprintln(&text, firstLine)
	for _, name := range slices.Sorted(maps.Keys(header)) {
		for _, value := range header[name] {
			if secretHeaders[name] {
				value = "…"
			}
			fmt.Fprintf(&text, "%s: %s\n", name, value)
		}
	}
	shown := history.Truncate(body, history.MaxShownBytes)
	if !utf8.ValidString(shown) {
		shown = fmt.Sprintf("(%d bytes of binary data)", len(body))
	}
	return history.RawText(history.Truncate(text.String()+"\n"+shown, history.MaxShownBytes))
}

// raw is the whole reply as the history shows it, even if the script sends only a part.
func (r reply) raw() history.RawText {
	if r.noReply != "" {
		return history.RawText("(no reply: " + r.noReply + ")")
	}
	header := http.Header{"Content-Type": {"application/json"}}
	for name, value := range r.headers {
		header.Set(name, value)
	}
	return rawReply(r.status, header, r.body)
}
