// Package s3 is a fake of Amazon S3, which gofakes3 provides. Every bucket that a program names exists.
//
//	s3.go         the store: connections, objects and their effects
//	handler.go    gives gofakes3 what it lacks, such as checksums in trailers
//	protocol.go   finds the events on a worker's connection
package s3

import (
	"bufio"
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"

	"lostreply/harness/check"
	"lostreply/harness/history"
	"lostreply/harness/internal/proxy"
	"lostreply/harness/internal/store"
	"lostreply/harness/network"
	"lostreply/harness/scenario"
)

// Kind describes the S3 store.
var Kind = &store.Kind{
	StoreKind: &scenario.StoreKind{
		Name: "S3", Key: "s3", Doc: "A fake of Amazon S3 for each scenario.", Noun: "S3",
		Codes: true, Fields: []string{"host", "port", "url"},
	},
	Images:      []string{"garage", "minio", "rustfs", "s3mock", "seaweedfs"},
	Ports:       []uint16{9000, 4566}, // those of MinIO and LocalStack. Amazon's is that of any web server
	SharesPorts: true,
	Recognize:   func(peek func(int) []byte) bool { return s3RequestPattern.Match(store.PeekHTTP(peek)) },
	Environment: func(only *url.URL, authorityFile string) map[string]string {
		if only == nil || authorityFile == "" {
			return nil
		}
		return map[string]string{"AWS_ENDPOINT_URL_S3": only.String()}
	},
	NewDriver: func(store.Host) store.Driver { return driver{} },
}

// s3RequestPattern matches an S3 signature (version 2 or 4) in a header or presigned URL, or an Amazon S3 host name.
var s3RequestPattern = regexp.MustCompile(
	`(?i)(/|%2F)s3(/|%2F)aws4_request|\nAuthorization: AWS \S+:|[?&]AWSAccessKeyId=\S+&Expires=\d+[& ]|` +
		`\nHost: (\S+\.)?s3[.-](\S+\.)?amazonaws\.com`,
)

type driver struct{}

func (driver) Prepare(context.Context, store.Spec) error { return nil }
func (driver) Close(context.Context) error               { return nil }

func (driver) Start(_ context.Context, spec store.Spec) (store.Store, error) {
	s := &server{spec: spec, open: map[net.Conn]bool{}, objects: map[[2]string]any{}}
	dates := clock{spec.Time}
	s.uploadPrefix = fmt.Sprintf("%.12x.", sha256.Sum256([]byte(dates.Now().String())))
	s.Backend = s3mem.New(s3mem.WithTimeSource(dates))
	s.fake = gofakes3.New(
		s,
		gofakes3.WithTimeSource(dates),
		gofakes3.WithTimeSkewLimit(0),
		gofakes3.WithAutoBucket(true),
	)
	return s, nil
}

type clock struct{ store.Time }

func (c clock) Since(t time.Time) time.Duration { return c.Now().Sub(t) }

// server is the S3 of one run. It is also the backend of gofakes3, and so sees each change.
type server struct {
	*s3mem.Backend
	spec store.Spec
	fake *gofakes3.GoFakeS3
	// uploadPrefix begins the id of each upload, and depends on the date. gofakes3 counts from 1, so an id that a
	// program saves would look like a count of its attempts. Amazon's ids are random.
	uploadPrefix string

	mutex   sync.Mutex // guards the fields below, and is held during a request
	open    map[net.Conn]bool
	objects map[[2]string]any // as effects show them, by bucket and key
	effects []history.Effect
	down    bool
}

var errDown = errors.New("S3 is down")

func (s *server) Listen(ctx context.Context, client store.Client) (store.Listener, error) {
	doubts := &store.EventGaps{}
	return store.Forward(ctx, s.spec, client, store.Upstream{
		Scheme:    "http",
		Dial:      s.dial,
		EventGaps: doubts,
		Protocol:  func(string) proxy.Protocol { return &protocol{doubts: doubts} },
	}), nil
}

func (s *server) dial(context.Context) (net.Conn, error) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.down {
		return nil, errDown
	}
	ours, theirs, err := network.Pair(s.spec.Work)
	if err == nil {
		s.open[ours] = true
		go s.serve(ours)
	}
	return theirs, err
}

func (s *server) serve(conn net.Conn) {
	defer conn.Close()
	for reader := bufio.NewReader(conn); ; {
		request, err := readRequest(reader)
		s.mutex.Lock()
		if err != nil || s.down {
			delete(s.open, conn)
			s.mutex.Unlock()
			return
		}
		reply := s.handle(request)
		s.mutex.Unlock()
		_, _ = conn.Write(reply) // if the proxy has disconnected, the next read fails
	}
}

func (s *server) PutObject(
	bucket, key string, meta map[string]string, content io.Reader, size int64, conditions *gofakes3.PutConditions,
) (gofakes3.PutObjectResult, error) {
	defer s.note(bucket, key)
	return s.Backend.PutObject(bucket, key, meta, content, size, conditions)
}

func (s *server) CopyObject(
	fromBucket, fromKey, bucket, key string,
	meta map[string]string,
) (gofakes3.CopyObjectResult, error) {
	defer s.note(bucket, key)
	return s.Backend.CopyObject(fromBucket, fromKey, bucket, key, meta)
}

func (s *server) DeleteObject(bucket, key string) (gofakes3.ObjectDeleteResult, error) {
	defer s.note(bucket, key)
	return s.Backend.DeleteObject(bucket, key)
}

func (s *server) DeleteObjectVersion(
	bucket, key string,
	version gofakes3.VersionID,
) (gofakes3.ObjectDeleteResult, error) {
	defer s.note(bucket, key)
	return s.Backend.DeleteObjectVersion(bucket, key, version)
}

func (s *server) DeleteMulti(bucket string, keys ...string) (gofakes3.MultiDeleteResult, error) {
	defer s.note(bucket, keys...)
	return s.Backend.DeleteMulti(bucket, keys...)
}

func (s *server) DeleteMultiVersions(bucket string, objects ...gofakes3.ObjectID) (gofakes3.MultiDeleteResult, error) {
	for _, each := range objects {
		defer s.note(bucket, each.Key)
	}
	return s.Backend.DeleteMultiVersions(bucket, objects...)
}

// note compares the given objects with their last known state, and records a history.Effect for each that has changed.
func (s *server) note(bucket string, keys ...string) {
	for _, key := range keys {
		name := [2]string{bucket, key}
		before, after := s.objects[name], any(nil)
		delete(s.objects, name)
		if content, err := s.read(bucket, key); err == nil {
			after = map[string]any{
				"key":    strings.ToValidUTF8(key, "\uFFFD"),
				"size":   json.Number(fmt.Sprint(len(content))),
				"sha256": fmt.Sprintf("%x", sha256.Sum256(content)),
			}
			s.objects[name] = after
		}
		if fmt.Sprint(before) != fmt.Sprint(after) {
			s.effects = append(s.effects, history.Effect{
				Place: s.spec.Name, Kind: history.ObjectEffect, Object: bucket, ID: key, Before: before, After: after,
				Transaction: len(s.effects) + 1, Committed: s.spec.Time.Now().UTC(), Roughly: true,
			})
		}
	}
}

func (s *server) read(bucket, key string) ([]byte, error) {
	object, err := s.GetObject(bucket, key, nil)
	if err != nil {
		return nil, err
	}
	defer object.Contents.Close()
	return io.ReadAll(object.Contents)
}

// Query takes BUCKET or BUCKET/PREFIX. Each object is a row, with its content if that is text, and its key.
func (s *server) Query(_ context.Context, query ...string) (check.Table, error) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	table := check.Table{Columns: []string{"key", "text"}}
	if s.down {
		return table, errDown
	}
	bucket, prefix, _ := strings.Cut(query[0], "/")
	byKey := func(a, b [2]string) int { return strings.Compare(a[1], b[1]) }
	for _, name := range slices.SortedFunc(maps.Keys(s.objects), byKey) {
		if name[0] == bucket && strings.HasPrefix(name[1], prefix) {
			content, _ := s.read(bucket, name[1]) // it exists
			table.Rows = append(table.Rows, []any{name[1], textOf(content)})
		}
	}
	return table, nil
}

// textOf returns a prefix of content, or "" if it is binary.
func textOf(content []byte) string {
	if !utf8.Valid(content) || bytes.IndexByte(content, 0) >= 0 {
		return ""
	}
	return history.Truncate(content, history.MaxShownBytes)
}

func (s *server) Effects(_ context.Context, after int) ([]history.Effect, error) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return slices.Clone(s.effects[min(after, len(s.effects)):]), nil
}

func (s *server) Crash(context.Context) error {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.down = true
	for conn := range s.open {
		_ = conn.Close()
	}
	return nil
}

func (s *server) Restart(ctx context.Context) error {
	err := s.Crash(ctx)
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.down = false
	return err
}

func (s *server) Close(ctx context.Context) error { return s.Crash(ctx) }
