package history_test

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"lostreply/harness/history"
)

var a = history.WorkerID{Worker: "a", Incarnation: 1}

// filled returns a history in which every field is set, so that a field that is added later is tested too. Each text
// is the given one.
func filled(text string) history.History {
	var fill func(v reflect.Value)
	fill = func(v reflect.Value) {
		plain := map[string]any{
			text:    []any{text, json.Number("9007199254740993"), true, nil},
			"empty": map[string]any{},
		}
		switch v.Kind() {
		case reflect.String:
			v.SetString(text)
		case reflect.Bool:
			v.SetBool(true)
		case reflect.Int, reflect.Int64:
			v.SetInt(1)
		case reflect.Uint8, reflect.Uint32:
			v.SetUint(1)
		case reflect.Pointer:
			if v.Type() == reflect.TypeFor[*history.Sent]() || v.Type() == reflect.TypeFor[*history.Received]() { // never saved
				return
			}
			v.Set(reflect.New(v.Type().Elem()))
			fill(v.Elem())
		case reflect.Slice:
			v.Set(reflect.MakeSlice(v.Type(), 1, 1))
			fill(v.Index(0))
		case reflect.Struct:
			if date, isDate := v.Addr().Interface().(*time.Time); isDate {
				*date = time.Unix(1, 0).UTC()
				return
			}
			for _, field := range v.Fields() {
				fill(field)
			}
		default:
			switch v.Type() {
			case reflect.TypeFor[fmt.Stringer]():
				v.Set(reflect.ValueOf(history.RawText(text)))
			case reflect.TypeFor[map[string]string](): // by a name from system.yaml
				v.Set(reflect.ValueOf(map[string]string{"main": text}))
			case reflect.TypeFor[map[string]int]():
				v.Set(reflect.ValueOf(map[string]int{"main": 1}))
			default:
				v.Set(reflect.ValueOf(plain))
			}
		}
	}
	var h history.History
	fill(reflect.ValueOf(&h).Elem())
	op := h.Operations[0]
	// These are never saved.
	h.Effects[0].OtherSpelling = ""
	op.Connection, op.Parameters, op.Request.Table, op.Reply.Table = 0, nil, nil, nil
	op.Source, op.Callers, op.Library = nil, nil, nil
	return h
}

func TestAHistoryIsTheSameAfterItWasSaved(t *testing.T) {
	binary := filled("text")
	binary.Operations[0].Call.Body, binary.Effects[0].After = "\xff\xfe", []any{"\xff"}
	for name, h := range map[string]history.History{"empty": {}, "filled": filled("<ü>\n"), "binary": binary} {
		h = h.Final(strings.Clone)
		saved, err := json.Marshal(h)
		if err != nil {
			t.Fatal(err)
		}
		var read history.History
		if err := json.Unmarshal(saved, &read); err != nil {
			t.Fatal(err)
		}
		if difference := cmp.Diff(h, read); difference != "" {
			t.Errorf("%s: -saved +read:\n%s", name, difference)
		}
	}
}

func TestAHistoryOfAnotherVersionIsRefused(t *testing.T) {
	for _, saved := range []string{`{"operations": [{"label": "commit"}]}`, `{"operations": [{"access": "writes"}]}`} {
		if json.Unmarshal([]byte(saved), new(history.History)) == nil {
			t.Errorf("%s was read", saved)
		}
	}
}

// A new field with a text fails this test until it is concealed, or listed here as coming from the project's own files.
func TestFinalConcealsAllButNames(t *testing.T) {
	h := filled("secret")
	final := h.Final(strings.NewReplacer("secret", "$KEY", "9007199254740993", "$PIN").Replace)
	plain, err := history.Plain(final)
	if err != nil {
		t.Fatal(err)
	}
	shown := map[string]bool{}
	var search func(key string, value any)
	search = func(key string, value any) {
		switch value := value.(type) {
		case map[string]any:
			for inner, item := range value {
				search(key, inner)
				search(inner, item)
			}
		case []any:
			for _, item := range value {
				search(key, item)
			}
		default:
			if value == "secret" || value == json.Number("9007199254740993") {
				shown[key] = true
			}
		}
	}
	search("", plain)
	want := map[string]bool{}
	for key := range strings.FieldsSeq(`worker program ending expected kind to names name does done place
		fault outcome refusal error_code key_header handling event_id type stream`) {
		want[key] = true
	}
	if difference := cmp.Diff(want, shown); difference != "" {
		t.Errorf("keys that are not concealed: -want +got:\n%s", difference)
	}
	if difference := cmp.Diff(filled("secret"), h); difference != "" {
		t.Errorf("Final has changed its input, which checks may still read:\n%s", difference)
	}
}

func TestLabel(t *testing.T) {
	begin, update := history.Command{Verb: "begin"}, history.Command{Verb: "update", Object: "jobs"}
	for want, commands := range map[string][]history.Command{
		"update jobs":                            {update},
		"begin; update jobs; begin; update jobs": {begin, update, begin, update},
		"begin; begin; begin; begin; ...":        {begin, begin, begin, begin, update},
	} {
		if got := (&history.Operation{Command: commands[0], Then: commands[1:]}).Label(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// The first request was held, so the second arrived at the service before it. The third was lost.
func TestCallsAreInTheOrderOfTheirArrival(t *testing.T) {
	h := history.History{Operations: []*history.Operation{
		{ID: 1, To: "stripe", Names: []string{"stripe.pay"}, Call: &history.Call{Number: 2}},
		{ID: 2, To: "stripe", Names: []string{"stripe.refund"}, Call: &history.Call{Number: 1}},
		{ID: 3, To: "stripe", Names: []string{"stripe.pay"}},
		{ID: 4, To: "slack", Call: &history.Call{Number: 1}},
	}}
	for name, want := range map[string][]int{"stripe": {2, 1}, "stripe.pay": {1}, "smtp": nil} {
		var got []int
		for _, op := range h.Calls(name) {
			got = append(got, op.ID)
		}
		if !cmp.Equal(got, want) {
			t.Errorf("%s has the operations %v, want %v", name, got, want)
		}
	}
}

func TestEventsAreInOrder(t *testing.T) {
	var record history.Record
	slow := record.AddEvent(history.Operation{WorkerID: a, Command: history.Command{Verb: "slow"}}, history.Request)
	record.Put(history.Operation{WorkerID: a, Command: history.Command{Verb: "incomplete"}})
	fast := record.AddEvent(history.Operation{Command: history.Command{Verb: "fast"}}, history.Request)
	record.AddEvent(*fast.Operation, history.Reply)
	record.AddEvent(*slow.Operation, history.Reply)
	h := record.Snapshot().History()
	for want, events := range map[string][]history.Event{
		"1 slow request, 2 fast request, 3 fast reply, 4 slow reply": h.Events(),
		"3 fast reply, 4 slow reply":                                 h.Replies(),
		"1 slow request, 4 slow reply":                               h.Of(a).Events(),
	} {
		var got []string
		for _, e := range events {
			got = append(got, fmt.Sprintf("%d %s %s", e.Sequence, e.Verb, e.Phase))
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("got %q, want %s", got, want)
		}
	}
}

func TestASnapshotDoesNotChange(t *testing.T) {
	var record history.Record
	request := record.AddEvent(history.Operation{WorkerID: a}, history.Request)
	snapshot := record.Snapshot()
	record.AddEvent(*request.Operation, history.Reply)
	record.AddEvent(history.Operation{WorkerID: a}, history.Request)
	record.AddEffects(history.Effect{})
	if h := snapshot.History(); len(h.Operations) != 1 || h.Operations[0].Replied() || len(h.Effects) > 0 {
		t.Errorf("the snapshot shows what came later: %+v", h)
	}
	if h := record.Snapshot().History(); len(h.Operations) != 2 || !h.Operations[0].Replied() || len(h.Effects) != 1 {
		t.Errorf("a new snapshot lacks what came later: %+v", h)
	}
}

// recordOf makes a record of queries with this many events.
func recordOf(events int) *history.Record {
	var record history.Record
	message := history.Message{Raw: history.RawText("select 1")}
	for range events / 2 {
		request := record.AddEvent(history.Operation{WorkerID: a, Request: message, Reply: message}, history.Request)
		record.AddEvent(*request.Operation, history.Reply)
	}
	return &record
}

// Workers wait while a snapshot is taken.
func TestASnapshotCopiesNothing(t *testing.T) {
	record := recordOf(1000)
	var kept history.Snapshot
	if allocations := testing.AllocsPerRun(10, func() { kept = record.Snapshot() }); allocations > 0 {
		t.Errorf("a snapshot of %d operations takes %v allocations", len(kept.History().Operations), allocations)
	}
}

func TestALongHistoryKeepsTheFirstAndTheLatestTexts(t *testing.T) {
	const events, kept = 40_000, 16 << 10
	all := recordOf(events).Snapshot().History().Final(strings.Clone).Events()
	for i, e := range all {
		if isKept := i < kept || i >= len(all)-kept; isKept != (e.Text != "") {
			t.Fatalf("event %d of %d has the text %q", e.Sequence, len(all), e.Text)
		}
	}
}

// BenchmarkRead shows the cost of reading a long run. Workers wait only for the snapshot.
func BenchmarkRead(b *testing.B) {
	record := recordOf(50_000)
	for name, read := range map[string]func(){
		"snapshot":   func() { record.Snapshot() },
		"operations": func() { record.Snapshot().History() },
		"events":     func() { record.Snapshot().History().Events() },
	} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				read()
			}
		})
	}
}

func TestFinalRedactsWhatAServiceFileLocates(t *testing.T) {
	t.Parallel()
	call := &history.Call{Recipient: "secret", Parents: []string{"secret"}}
	h := history.History{Operations: []*history.Operation{{Call: call}}}
	got := h.Final(strings.NewReplacer("secret", "*").Replace).Operations[0].Call
	if got.Recipient != "*" || got.Parents[0] != "*" || call.Parents[0] != "secret" {
		t.Errorf("got %+v from %+v", got, call)
	}
}

func TestFinalRedactsTheRowsOfAReply(t *testing.T) {
	t.Parallel()
	reply := history.Message{Table: &history.Table{Columns: []string{"secret"}, Rows: [][]string{{"a secret"}}}}
	h := history.History{Operations: []*history.Operation{{Reply: reply}}}
	if got := fmt.Sprint(*h.Final(strings.NewReplacer("secret", "*").Replace).Operations[0].Reply.Table); got != "{[*] [[a *]]}" {
		t.Errorf("the rows are %s", got)
	}
}
