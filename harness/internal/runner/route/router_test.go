package route

import (
	"slices"
	"strings"
	"testing"

	"lostreply/harness/history"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

func TestEachRefusalHasItsRemedy(t *testing.T) {
	post := history.Command{Verb: "POST", Object: "/v1/charges"}
	for _, row := range []struct {
		refused RefusedConnection
		want    string
	}{
		{RefusedConnection{Host: "bank.example", Port: 443, Distrust: "bad certificate"}, "SSL_CERT_FILE"},
		{RefusedConnection{Host: "bnk.example", Port: 443, Near: "bank.example"}, "did you mean bnk.example?"},
		{RefusedConnection{Host: "cache", Port: 6379, Store: kindAt(6379)}, "redis: {}"},
		{RefusedConnection{Host: "broker", Port: 4222}, "that is NATS"},
		{RefusedConnection{Host: "api.stripe.com", Port: 443, Request: post}, "services: {stripe: {}}"},
		{RefusedConnection{Host: "bank.example", Port: 443, Request: post}, "host: bank.example, calls:"},
		{RefusedConnection{Host: "mail.example", Port: 587}, "built-in mail server"},
		{RefusedConnection{Host: "localhost", Port: 8125}, "sidecar: true"},
	} {
		if got := row.refused.Remedy(); !strings.Contains(got, row.want) {
			t.Errorf("%s: the remedy is %q, which lacks %q", row.refused, got, row.want)
		}
	}
}

func TestADownloadNamesItsCommand(t *testing.T) {
	for domain, command := range installCommands {
		refused := RefusedConnection{Host: "packages." + domain, Port: 443}
		if got := refused.Remedy(); !strings.Contains(got, "run `"+command+"` first") {
			t.Errorf("%s: the remedy is %q, which lacks %s", refused, got, command)
		}
	}
}

// A port of localhost leads to lostreply if a store or another program is there. A client also waits for one that is
// down.
func TestRedirectedPorts(t *testing.T) {
	system := &scenario.System{Servers: scenario.Servers{"redis": {}}}
	yaml.Set(&system.Programs, "client", scenario.Program{Resends: new(3)})
	at := func(program string, port uint16) *Router {
		return &Router{
			Config:    Config{System: system, Program: program},
			listensAt: scenario.Places{{Host: "localhost", Port: port}},
		}
	}
	web, api := at("web", 3000), at("api", 4000)
	peers := &Peers{running: []*Router{web, api}, addresses: scenario.Places{{Host: "localhost", Port: 5000}}}
	for _, row := range []struct {
		of   *Router
		want []uint16
	}{
		{web, []uint16{4000, 6379, 6380}},
		{api, []uint16{3000, 6379, 6380}},
		{at("client", 1), []uint16{3000, 4000, 5000, 6379, 6380}},
	} {
		if got := peers.redirectedPorts(row.of); !slices.Equal(got, row.want) {
			t.Errorf("%s: the ports are %v, want %v", row.of.Program, got, row.want)
		}
	}
}
