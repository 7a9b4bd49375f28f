package project

import (
	"os"
	"strings"
	"testing"
)

func TestWhatBecomesOfAService(t *testing.T) {
	for services, want := range map[string]string{
		"a: {image: 'postgres:15.4-alpine'}":                                                                                         "lostreply's PostgreSQL 15",
		"a: {image: 'example.com/library/postgres:12@sha256:1'}":                                                                     "PostgreSQL 14, in place of 12",
		"a: {image: 'pgvector/pgvector:0.8.0-pg17'}":                                                                                 "PostgreSQL 17\n     without pgvector: install",
		"a: {image: 'acme/database:15', ports: ['5433:5432']}":                                                                       "PostgreSQL 15\n     without what database adds",
		"a: {image: acme/all-in-one, expose: [5432, 3000]}":                                                                          "a program",
		"a: {image: listmonk, expose: [9000]}":                                                                                       "a program",
		"a: {image: postgres-exporter}":                                                                                              "a program",
		"a: {image: edoburu/pgbouncer, expose: [5432]}":                                                                              "PostgreSQL stands in for it too",
		"a: {image: redis}, b: {image: valkey/valkey}":                                                                               "lostreply's Redis, the same as above",
		"a: {image: x, privileged: true, devices: [/dev/kvm]}":                                                                       "without devices; privileged",
		"a: {build: ., ports: ['81:80', '53:53/udp', '90']}":                                                                         "as you have last built it, at localhost:81\n",
		"a: {image: x, profiles: [p], ports: ['${NO_PORT:?}']}":                                                                      "nothing: it needs --profile p",
		"a: {image: postgres}, b: {image: x, depends_on: {a: {condition: service_completed_successfully}}}":                          "a  part of the setup",
		"a: {image: x}, b: {image: x, profiles: [p], depends_on: {a: {condition: service_completed_successfully}}}":                  "a  a program",
		"a: {image: x, depends_on: [c]}, b: {image: x, depends_on: {a: {condition: service_completed_successfully}}}, c: {image: x}": "without a running c",
	} {
		t.Chdir(t.TempDir())
		t.Setenv("LOSTREPLY_POSTGRES_BIN", "")
		if err := os.WriteFile("compose.yaml", []byte("services: {"+services+"}"), 0o600); err != nil {
			t.Fatal(err)
		}
		application, err := Compose{Files: []string{"compose.yaml"}}.Read()
		if err != nil {
			t.Errorf("%s: %v", services, err)
		} else if plan := strings.Join(application.Plan, "\n") + "\n"; !strings.Contains(plan, want) || application.Check() != nil {
			t.Errorf("%s: want %q and no error, got %v and:\n%s", services, want, application.Check(), plan)
		}
	}
}
