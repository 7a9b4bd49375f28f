// Package mysql is the store for programs that use MySQL or MariaDB. It runs the machine's MariaDB. Each database in
// system.yaml is one store, and has a whole server, in which programs may make further databases.
//
//	driver.go     the templates, and the server of each slot
//	server.go     installs, starts and crashes a server
//	database.go   a store during a run: names, steps, facts and locks; client.go helps it
//	effects.go    the committed rows, and how to undo them; binlog.go and columns.go read the binary log
//	sample.go     generates a sample job
//	listener.go   connects a worker; login.go, protocol.go and reply.go follow the protocol
//	dialect.go    reads statements
package mysql

import (
	"fmt"
	"net/url"

	"lostreply/harness/internal/store"
	"lostreply/harness/scenario"
)

// Kind describes the MySQL store.
var Kind = &store.Kind{
	StoreKind: &scenario.StoreKind{
		Name:        "MySQL",
		Server:      "mysql",
		Schemes:     []string{"mysql", "mariadb", "trilogy"},
		Noun:        "the database",
		SQL:         true,
		KeepsSetup:  true,
		Codes:       true,
		ReadOnly:    "25006",
		ReadFails:   "70100",
		Deadlock:    "40001",
		LockTimeout: "1205",
		Fields:      []string{"host", "name", "password", "port", "url", "user"},
	},
	Images: []string{"mariadb", "mysql", "mysql-server", "percona", "percona-server"},
	FromImage: func(*scenario.System, string, string) (string, []string) {
		return ", which is this machine's MariaDB", nil
	},
	Ports:          []uint16{3306},
	Greeting:       sampleGreeting(),
	RecognizeLogin: recognizeLogin,
	Advice: func(place string) string {
		return fmt.Sprintf("add `NAME: {server: mysql, at: %q}` to databases in system.yaml", place)
	},
	Environment: environment,
	Missing: func() error {
		_, err := find()
		return err
	},
	NewDriver: func(host store.Host) store.Driver {
		return &driver{host: host, templates: map[templateKey]string{}, idle: map[slotKey]*slot{}}
	},
}

// environment returns the variables that point a program at the system's only MySQL database, or nil if only is nil.
// DATABASE_URL is set only without a sandbox network, which a non-empty authorityFile indicates. Otherwise the program
// keeps its own URL, because libraries need different schemes, such as mysql2 or mysql+pymysql.
func environment(only *url.URL, authorityFile string) map[string]string {
	if only == nil {
		return nil
	}
	variables := map[string]string{"MYSQL_HOST": only.Hostname(), "MYSQL_TCP_PORT": only.Port()}
	if authorityFile != "" {
		variables["DATABASE_URL"] = only.String()
		variables["MYSQL_PWD"], _ = only.User.Password()
	}
	return variables
}
