package relay

import (
	"fmt"
	"os"
	"strconv"
	"strings"
)

// settings hold the values from one contract file.
type settings struct {
	file   string
	values map[string]string
}

// readSettings reads KEY=VALUE lines; # begins a comment. Each of the keys must be there with a value.
func readSettings(file string, keys ...string) (*settings, error) {
	read := &settings{file: file, values: map[string]string{}}
	content, err := os.ReadFile(file)
	if err != nil {
		return nil, read.wrong("", fmt.Sprintf("all contract files must be there: %v", err))
	}
	for line := range strings.Lines(string(content)) {
		line, _, _ = strings.Cut(line, "#")
		key, value, _ := strings.Cut(line, "=")
		read.values[strings.TrimSpace(key)] = strings.TrimSpace(value)
	}
	for _, key := range keys {
		if read.values[key] == "" {
			return nil, read.wrong(key, "the key is missing or has no value, and there is no default")
		}
	}
	return read, nil
}

func (s *settings) wrong(key, reason string) error {
	return &ContractError{File: s.file, Key: key, Reason: reason}
}

// positive parses an integer above 0.
func (s *settings) positive(key string) (int64, error) {
	number, err := strconv.ParseInt(s.values[key], 10, 64)
	if err != nil || number <= 0 {
		return 0, s.wrong(key, fmt.Sprintf("%q is no whole number above 0", s.values[key]))
	}
	return number, nil
}

// list parses a comma-separated list.
func (s *settings) list(key string) ([]string, error) {
	entries := strings.Split(s.values[key], ",")
	for i, entry := range entries {
		if entries[i] = strings.TrimSpace(entry); entries[i] == "" {
			return nil, s.wrong(key, fmt.Sprintf("the list %q has an empty entry", s.values[key]))
		}
	}
	return entries, nil
}
