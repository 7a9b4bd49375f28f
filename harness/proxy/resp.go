package proxy

import (
	"bytes"
	"errors"
	"fmt"
	"strconv"
)

// resp finds the end of a value in Redis's protocol, version 2 or 3. It remembers how far it has read, so that it reads
// a long value only once, even if that arrives in pieces. The protocol is described at
// https://redis.io/docs/latest/develop/reference/protocol-spec.
type resp struct {
	at   int // how many bytes have been read
	left int // how many values are still to come
}

// next is the size of the value at the beginning of said, or 0 if a part of it is missing.
func (r *resp) next(said []byte) (int, error) {
	if r.at == 0 {
		r.left = 1
	}
	for r.left > 0 {
		line, _, whole := bytes.Cut(said[r.at:], crlf)
		if !whole {
			return 0, tooLong(line)
		}
		if len(line) == 0 {
			return 0, errors.New("an empty line")
		}
		size, values := len(line)+len(crlf), 0
		switch line[0] {
		case '+', '-', ':', '_', ',', '#', '(':
		case '$', '=', '!':
			length, err := number(line)
			if err != nil {
				return 0, err
			}
			if length >= 0 {
				size += length + len(crlf)
			}
			if size > len(said)-r.at {
				return 0, nil
			}
		case '*', '~', '>', '%', '|':
			length, err := number(line)
			if err != nil {
				return 0, err
			}
			values = max(length, 0)
			if line[0] == '%' || line[0] == '|' { // a map, or attributes of the value that follows
				values *= 2
			}
			if line[0] == '|' {
				values++
			}
		default:
			return 0, fmt.Errorf("%q is not the start of a value", shorten(line))
		}
		r.at += size
		r.left += values - 1
	}
	size := r.at
	*r = resp{}
	return size, nil
}

var crlf = []byte("\r\n")

// longestLine is the longest line that servers accept, in bytes.
const longestLine = 64 << 10

func tooLong(line []byte) error {
	if len(line) > longestLine {
		return fmt.Errorf("%q… is too long", shorten(line))
	}
	return nil
}

func shorten(line []byte) []byte { return line[:min(len(line), 20)] }

// number is the length in a line, after its first byte.
func number(line []byte) (int, error) {
	length, err := strconv.Atoi(string(line[1:]))
	if err != nil || length < -1 || length > 1<<30 {
		return 0, fmt.Errorf("%q is not a valid length", shorten(line))
	}
	return length, nil
}

// words reads the words of a command.
type words struct{ rest []byte }

// next is the next word, or nil after the last one.
func (w *words) next() []byte {
	line, rest, _ := bytes.Cut(w.rest, crlf)
	if len(line) == 0 || line[0] != '$' {
		return nil
	}
	length, err := number(line)
	if err != nil || length < 0 || length > len(rest) {
		return nil
	}
	w.rest = rest[min(length+len(crlf), len(rest)):]
	return rest[:length]
}
