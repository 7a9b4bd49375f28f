package project

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

// readServices reads a Compose file in a new directory, which also has the files init.sql and init.js.
func readServices(t *testing.T, services string) (*Application, error) {
	t.Helper()
	t.Chdir(t.TempDir())
	t.Setenv("LOSTREPLY_POSTGRES_BIN", "")
	for name, content := range map[string]string{"compose.yaml": "services: {" + services + "}", "init.sql": "", "init.js": ""} {
		if err := os.WriteFile(name, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return Compose{Files: []string{"compose.yaml"}}.Read()
}

func TestWhatBecomesOfAService(t *testing.T) {
	for services, want := range map[string]string{
		"a: {image: 'postgres:15.4-alpine'}":                                                                                         "lostreply's PostgreSQL 15",
		"a: {image: 'example.com/library/postgres:12@sha256:1'}":                                                                     "PostgreSQL 14, in place of 12",
		"a: {image: 'pgvector/pgvector:0.8.0-pg17'}":                                                                                 "PostgreSQL 17\n     without pgvector: install",
		"a: {image: 'acme/database:15', ports: ['5433:5432']}":                                                                       "PostgreSQL 15\n     without what database adds",
		"a: {image: acme/all-in-one, expose: [5432, 3000]}":                                                                          "a program",
		"a: {image: listmonk, expose: [9000]}":                                                                                       "a program",
		"a: {image: postgres-exporter}":                                                                                              "a program",
		"a: {image: edoburu/pgbouncer, expose: [5432]}, b: {image: postgres}":                                                        "PostgreSQL replaces it too",
		"a: {image: x, profiles: [p], volumes: ['${NO_PATH}:/go']}":                                                                  "skipped: it needs --profile p",
		"a: {image: edoburu/pgbouncer, expose: [5432]}":                                                                              "a program",
		"a: {image: zookeeper}, b: {image: postgres}":                                                                                "a program",
		"a: {image: zookeeper}, b: {image: apache/kafka}":                                                                            "Kafka replaces it too",
		"a: {image: x, network_mode: host}":                                                                                          "without network_mode",
		"a: {image: x, network_mode: bridge}":                                                                                        "from x\n",
		"a: {image: mongo, volumes: ['./init.js:/docker-entrypoint-initdb.d/1.js']}":                                                 "MongoDB\n     without init.js: run it",
		"a: {image: mongo, volumes: ['.:/docker-entrypoint-initdb.d']}":                                                              "MongoDB\n     without init.js: run it with --setup\n",
		"a: {image: 'postgres:16', volumes: ['.:/docker-entrypoint-initdb.d']}":                                                      "PostgreSQL 16, then init.sql\n",
		"a: {image: redis}, b: {image: valkey/valkey}":                                                                               "lostreply's Redis, the same as above",
		"a: {image: x, privileged: true, devices: [/dev/kvm]}":                                                                       "without devices; privileged",
		"a: {build: ., ports: ['81:80', '53:53/udp', '90']}":                                                                         "as last built, at localhost:81\n",
		"a: {image: x, profiles: [p], ports: ['${NO_PORT:?}']}":                                                                      "skipped: it needs --profile p",
		"a: {image: postgres}, b: {image: x, depends_on: {a: {condition: service_completed_successfully}}}":                          "a  part of the setup",
		"a: {image: x}, b: {image: x, profiles: [p], depends_on: {a: {condition: service_completed_successfully}}}":                  "a  a program",
		"a: {image: x, depends_on: [c]}, b: {image: x, depends_on: {a: {condition: service_completed_successfully}}}, c: {image: x}": "without a running c",
	} {
		application, err := readServices(t, services)
		if err != nil {
			t.Errorf("%s: %v", services, err)
		} else if plan := strings.Join(application.Plan, "\n") + "\n"; !strings.Contains(plan, want) || application.Check() != nil {
			t.Errorf("%s: want %q and no error, got %v and:\n%s", services, want, application.Check(), plan)
		}
	}
}

func TestAnErrorNamesTheVariableThatIsNotSet(t *testing.T) {
	for services, want := range map[string]string{
		"a: {image: x, volumes: ['${NO_PATH}:/go'], environment: {A: $NO_OTHER}}": "service a: required variable NO_PATH is missing a value",
		"a: {image: x, volumes: ['${NO_PATH:?}:/go']}":                            "service a: required variable NO_PATH is missing a value",
		"a: {image: $NO_IMAGE, user: '${NO_USER:-me}'}":                           "(not set: NO_IMAGE)",
	} {
		application, err := readServices(t, services)
		if err == nil {
			err = application.Check()
			if plan := strings.Join(application.Plan, "\n"); plan != "  a  a program, from x" {
				t.Errorf("%s: the plan is:\n%s", services, plan)
			}
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: want %q, got %v", services, want, err)
		}
	}
}

func TestWhereADatabaseIs(t *testing.T) {
	for services, want := range map[string]string{
		"a: {image: pgbouncer, ports: ['8079:5432']}, b: {image: postgres}":                                           "main [localhost:8079]",
		"a: {image: postgres}, b: {image: postgres}, c: {image: pgbouncer, depends_on: [b]}":                          "b [b:5432 c:5432 c:6432 c:6543]",
		"a: {image: postgres}, b: {image: postgres}, c: {image: pgbouncer, environment: {URL: 'postgres://a:a@b/a'}}": "b [b:5432 c:5432 c:6432 c:6543]",
	} {
		application, err := readServices(t, services)
		if err != nil {
			t.Fatal(err)
		}
		var got string
		for _, each := range application.system.Databases.Entries {
			got += fmt.Sprintln(each.Name, each.Value.Places)
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: want %q, got:\n%s", services, want, got)
		}
	}
}

func TestTheNameThatInitScriptsKnow(t *testing.T) {
	for variables, want := range map[string]string{"POSTGRES_USER: ann, POSTGRES_DB: shop": "shop", "POSTGRES_USER: ann": "ann", "": ""} {
		application, err := readServices(
			t,
			"a: {image: postgres, volumes: ['.:/docker-entrypoint-initdb.d'], environment: {"+variables+"}}",
		)
		if err != nil {
			t.Fatal(err)
		}
		if got := application.system.Databases.Entries[0].Value.Alias; got != want {
			t.Errorf("%s: want %q, got %q", variables, want, got)
		}
	}
}
