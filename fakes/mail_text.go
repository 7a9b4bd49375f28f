package fakes

import (
	"bytes"
	"encoding/base64"
	"io"
	"mime"
	"mime/multipart"
	"mime/quotedprintable"
	"net/mail"
	"strings"
)

// readMail returns the subject and the text of a mail, as fields of the call.
func readMail(raw []byte) map[string]any {
	fields := map[string]any{"subject": "", "text": string(raw)}
	message, err := mail.ReadMessage(bytes.NewReader(raw))
	if err != nil {
		return fields // the mail has no valid header, which RFC 5321 allows
	}
	subject := message.Header.Get("Subject")
	if decoded, err := new(mime.WordDecoder).DecodeHeader(subject); err == nil {
		subject = decoded
	}
	fields["subject"] = subject
	fields["text"] = textOf(message.Header.Get, message.Body)
	return fields
}

// textOf returns the first text of a mail, or of one of its parts (RFC 2045 and 2046).
func textOf(header func(string) string, body io.Reader) string {
	mediaType, parameters, _ := mime.ParseMediaType(header("Content-Type"))
	if strings.HasPrefix(mediaType, "multipart/") {
		part, err := multipart.NewReader(body, parameters["boundary"]).NextRawPart()
		if err != nil {
			return ""
		}
		return textOf(part.Header.Get, part)
	}
	switch strings.ToLower(header("Content-Transfer-Encoding")) {
	case "quoted-printable":
		body = quotedprintable.NewReader(body)
	case "base64":
		body = base64.NewDecoder(base64.StdEncoding, body)
	}
	text, _ := io.ReadAll(body) // on an error, keep the part that was read
	return strings.TrimSpace(strings.ReplaceAll(string(text), "\r\n", "\n"))
}
