package project

import (
	"fmt"
	"testing"

	"lostreply/harness/history"
	"lostreply/harness/internal/runner/route"
	"lostreply/harness/internal/store/all"
)

func TestAnUnknownPortIsIdentifiedBeforeItIsIgnored(t *testing.T) {
	type run = []route.RefusedConnection
	unread, postgres := route.RefusedConnection{IsUnread: true}, route.RefusedConnection{Store: all.Named("PostgreSQL")}
	for name, c := range map[string]struct {
		second run
		want   string // unidentified addresses, stores, and ignored addresses
	}{
		"a concurrent run":   {run{unread}, "[localhost:7001]main[] []"},
		"a database":         {run{postgres, unread}, "[]main[localhost:7001] []"},
		"after a port check": {run{{IsEmpty: true}, postgres}, "[]main[localhost:7001] []"},
		"another store":      {run{{Store: all.Named("Kafka")}}, "[]main[]kafka[localhost:7001] []"},
		"no store":           {run{{}}, "[]main[] [localhost:7001]"},
		"only a port check":  {run{{IsEmpty: true}}, "[]main[] [localhost:7001]"},
	} {
		system := openSystem(t, t.TempDir())
		for _, refused := range []run{{unread}, c.second} {
			for i := range refused {
				refused[i].Host, refused[i].Port = "localhost", 7001
			}
			unfaked, err := system.AddCalls(history.History{}, refused, false, t.Logf)
			must(t, err)
			must(t, system.AddIgnored(unfaked))
		}
		if got := fmt.Sprint(system.Loaded().Routing(), " ", system.Loaded().Ignore); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}
