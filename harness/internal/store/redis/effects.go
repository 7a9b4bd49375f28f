package redis

import (
	"bytes"
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
)

// replay reconstructs the changes to Redis keys from the append-only file, which Redis writes before replying. The file
// contains deterministic commands: a script appears as its writes in a MULTI, and an expiry as a DEL. To obtain the
// resulting values, a second server executes the commands, and its keys are read after each transaction.
type replay struct {
	server  *Server        // nil until there is something to run
	offset  int            // how much of the file has been run
	other   bool           // a script has selected a database other than 0, which no check can see
	values  map[string]any // by key
	effects []history.Effect
	err     error // why it can't go on
}

// Effects returns each change to a key, with the complete old and new values. A change of only the TTL is not included.
// It also works while the server is down.
func (s *Store) Effects(ctx context.Context, after int) ([]history.Effect, error) {
	r := &s.replay
	if r.err == nil {
		r.err = r.catchUp(ctx, s)
	}
	isEarlier := func(e history.Effect) bool { return e.Transaction <= after }
	return items.Without(r.effects, isEarlier), r.err
}

// catchUp replays the transactions added to the append-only file since the previous call.
func (r *replay) catchUp(ctx context.Context, s *Store) error {
	files, _ := filepath.Glob(filepath.Join(s.folder, "appendonlydir", "*.incr.aof")) // a rewrite begins the next one
	if len(files) == 0 {
		files = []string{filepath.Join(s.folder, "appendonly.aof")} // before Redis 7
	}
	data, isSame, err := readFrom(files[len(files)-1], r.offset)
	if err != nil {
		return err
	}
	if len(files) > 1 || strings.HasSuffix(files[0], ".incr.aof") && !strings.HasSuffix(files[0], ".1.incr.aof") ||
		!isSame {
		return errors.New("a worker has made Redis rewrite its append-only file")
	}
	if r.server == nil && len(data) > 0 {
		r.values = map[string]any{}
		options := s.options
		options.Marker, options.Durable = options.Marker+"-replay", false
		if r.server, err = start(ctx, options); err != nil {
			return err
		}
	}
	for {
		commands, size, err := nextTransaction(data)
		if size == 0 {
			return err
		}
		r.offset, data = r.offset+size, data[size:]
		if err := r.run(ctx, s.spec.Name, commands); err != nil {
			return fmt.Errorf("replay its append-only file: %w", err)
		}
	}
}

// readFrom returns the rest of an append-only file. The result isSame is false if it has shrunk, or begins with a
// snapshot.
func readFrom(path string, offset int) (data []byte, isSame bool, err error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, false, err
	}
	defer file.Close()
	size, err := file.Seek(0, io.SeekEnd)
	if err != nil || int(size) < offset {
		return nil, false, err
	}
	first := []byte{'*'}
	_, _ = file.ReadAt(first, 0) // it may be empty
	data = make([]byte, int(size)-offset)
	_, err = file.ReadAt(data, int64(offset))
	return data, first[0] == '*', err
}

// nextTransaction returns the first command in data, or those between MULTI and EXEC. The size is 0 if the server has
// not written all of them yet.
func nextTransaction(data []byte) (commands [][]string, size int, err error) {
	for inMulti := false; ; {
		length, err := new(respScanner).next(data[size:])
		if length == 0 {
			return nil, 0, err
		}
		_, rest, _ := bytes.Cut(data[size:size+length], crlf)
		size += length
		var command []string
		words := wordReader{rest}
		for word := words.next(); word != nil; word = words.next() {
			command = append(command, string(word))
		}
		switch command[0] = strings.ToLower(command[0]); command[0] {
		case "multi", "exec":
			inMulti = command[0] == "multi"
		default:
			commands = append(commands, command)
		}
		if !inMulti {
			return commands, size, nil
		}
	}
}

// run executes one transaction on the replay server, and records each changed key as a history.Effect of the store
// named place.
func (r *replay) run(ctx context.Context, place string, commands [][]string) error {
	touched := map[string]string{} // the first command for each key
	for _, command := range commands {
		if command[0] == "select" {
			r.other = command[1] != "0"
		}
		if r.other && command[0] != "flushall" || command[0] == "select" || strings.Contains(command[0], "expire") {
			continue
		}
		words := withoutExpiry(command)
		if _, err := r.server.Do(ctx, words...); err != nil {
			return fmt.Errorf("%s: %w", command[0], err)
		}
		keys, err := r.server.Do(ctx, append([]string{"COMMAND", "GETKEYS"}, words...)...)
		if errors.As(err, new(errorReply)) { // it has no keys, such as FLUSHALL
			for key := range r.values {
				touched[key] = cmp.Or(touched[key], command[0])
			}
			continue
		}
		if err != nil {
			return err
		}
		for _, key := range keys.([]any) {
			touched[key.(string)] = cmp.Or(touched[key.(string)], command[0])
		}
	}
	transaction := 1
	if len(r.effects) > 0 {
		transaction = r.effects[len(r.effects)-1].Transaction + 1
	}
	for _, key := range slices.Sorted(maps.Keys(touched)) {
		value, err := r.valueOf(ctx, key)
		if err != nil {
			return err
		}
		if !reflect.DeepEqual(value, r.values[key]) {
			r.effects = append(r.effects, history.Effect{Place: place, Kind: history.KeyEffect, Object: printable(key),
				Verb: loggedVerb(touched[key]), Before: r.values[key], After: value, Transaction: transaction})
			r.values[key] = value
		}
	}
	return nil
}

// withoutExpiry removes the TTL from a SET or RESTORE command. By the time the command is replayed, the TTL may have
// passed, and the key would expire too early.
func withoutExpiry(command []string) []string {
	switch last := len(command) - 2; {
	case command[0] == "set" && last >= 3 && strings.EqualFold(command[last], "pxat"):
		command = command[:last]
	case command[0] == "restore":
		command[2] = "0"
	}
	return command
}

// valueOf returns a key's value, or nil if the key does not exist. Lists and sets become slices, with sets sorted.
// Hashes, sorted sets (member to score) and streams (ID to fields) become maps.
func (r *replay) valueOf(ctx context.Context, key string) (any, error) {
	kind, err := r.server.Do(ctx, "TYPE", key)
	if err != nil || kind == "none" {
		return nil, err
	}
	command, isKnown := map[any][]string{
		"string": {"GET", key}, "list": {"LRANGE", key, "0", "-1"}, "set": {"SORT", key, "ALPHA"}, "hash": {"HGETALL", key},
		"zset": {"ZRANGE", key, "0", "-1", "WITHSCORES"}, "stream": {"XRANGE", key, "-", "+"},
	}[kind]
	if !isKnown { // the type of a module
		command = []string{"DUMP", key}
	}
	value, err := r.server.Do(ctx, command...)
	if err != nil || kind != "zset" && kind != "stream" {
		return plain(value), err
	}
	fields := map[any]any{}
	for _, each := range value.([]any) {
		pair := each.([]any)
		switch content := pair[1].(type) {
		case float64:
			fields[pair[0]] = strconv.FormatFloat(content, 'f', -1, 64)
		case []any:
			entry := map[any]any{}
			for field := range slices.Chunk(content, 2) {
				entry[field[0]] = field[1]
			}
			fields[pair[0]] = entry
		}
	}
	return plain(fields), nil
}

// plain converts texts, and lists and maps of them, to what history.Effect holds.
func plain(value any) any {
	switch v := value.(type) {
	case []any:
		for i := range v {
			v[i] = plain(v[i])
		}
		return v
	case map[any]any:
		fields := map[string]any{}
		for name, each := range v {
			fields[printable(fmt.Sprint(name))] = plain(each)
		}
		return fields
	}
	return printable(fmt.Sprint(value))
}

// printable returns text unchanged if it is valid UTF-8, and hex-encoded otherwise, because JSON can't represent
// arbitrary bytes.
func printable(text string) string {
	if utf8.ValidString(text) {
		return text
	}
	return `\x` + hex.EncodeToString([]byte(text))
}

func (r *replay) close(ctx context.Context) error {
	if r.server == nil {
		return nil
	}
	return r.server.Close(ctx)
}
