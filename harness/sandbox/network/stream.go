package network

import (
	"io"
	"slices"
)

// Stream is one direction of a connection. What it has read waits there until a decision: Pass, Replace or Drop.
type Stream struct {
	From   io.Reader
	To     io.Writer
	buffer []byte // buffer[:passed] may be sent, and the rest waits
	passed int
}

// minReadSize is how much room a Stream makes for one read, at least.
const minReadSize = 16 << 10

// Waiting returns the bytes that wait for a decision.
func (s *Stream) Waiting() []byte { return s.buffer[s.passed:] }

// Pass lets the next Flush send the first size bytes of Waiting.
func (s *Stream) Pass(size int) { s.passed += size }

// Drop throws the first size bytes of Waiting away.
func (s *Stream) Drop(size int) { s.Replace(size, nil) }

// Replace lets the next Flush send the replacement in place of the first size bytes of Waiting.
func (s *Stream) Replace(size int, replacement []byte) {
	s.buffer = slices.Replace(s.buffer, s.passed, s.passed+size, replacement...)
	s.passed += len(replacement)
}

// Flush sends the bytes that were passed.
func (s *Stream) Flush() error {
	if s.passed == 0 {
		return nil
	}
	_, err := s.To.Write(s.buffer[:s.passed])
	s.buffer, s.passed = slices.Delete(s.buffer, 0, s.passed), 0
	return err
}

// Fill reads more.
func (s *Stream) Fill() error {
	s.buffer = slices.Grow(s.buffer, minReadSize)
	n, err := s.From.Read(s.buffer[len(s.buffer):cap(s.buffer)])
	s.buffer = s.buffer[:len(s.buffer)+n]
	if n > 0 {
		return nil // the next read gives the error again
	}
	return err
}
