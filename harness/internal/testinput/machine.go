package testinput

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// The optional dependencies that a Machine hides.
var (
	optionalPrograms = strings.Fields(`curl docker gosu java mariadb mariadb-install-db mariadbd mongod musl-gcc mysql
		nginx node npm php podman psql rabbitmq-server redis-cli redis-server ruby sqlite3 valkey-server`)
	optionalModules = strings.Fields(`boto3 celery confluent_kafka django dns flask grpc pika psycopg psycopg2 pymongo
		pymysql redis requests rq sqlalchemy stripe`)
)

// Machine hides optional programs from a test's child processes unless the test declares them. A test with an
// undeclared dependency then fails everywhere, and not only where the program is missing.
type Machine struct {
	folder string
	path   []string // PATH, without any optional program
}

// NewMachine returns a Machine, which populates the given empty directory with symlinks to the programs in PATH.
func NewMachine(folder string) (*Machine, error) {
	m := &Machine{folder: folder}
	err := os.Chmod(folder, 0o755) // a server may run as another user
	link := func(program, into string) {
		err = errors.Join(
			err,
			os.MkdirAll(into, 0o755),
			os.Symlink(program, filepath.Join(into, filepath.Base(program))),
		)
	}
	isOptional := func(entry os.DirEntry) bool { return slices.Contains(optionalPrograms, entry.Name()) }
	for i, original := range filepath.SplitList(os.Getenv("PATH")) {
		shown := original
		entries, _ := os.ReadDir(original) // PATH may name a directory that is not there
		if slices.ContainsFunc(entries, isOptional) {
			shown = filepath.Join(folder, fmt.Sprint(i))
			for _, entry := range slices.DeleteFunc(entries, isOptional) {
				link(filepath.Join(original, entry.Name()), shown)
			}
		}
		m.path = append(m.path, shown)
	}
	for _, name := range optionalPrograms {
		if program, missing := find(name); missing == nil {
			link(program, m.with(name))
		}
	}
	for _, name := range optionalModules {
		text := fmt.Appendf(nil, "raise ModuleNotFoundError('the test does not say that it needs python3-%s')\n", name)
		err = errors.Join(
			err,
			os.Mkdir(m.without(name), 0o755),
			os.WriteFile(filepath.Join(m.without(name), name+".py"), text, 0o644),
		)
	}
	return m, err
}

func (m *Machine) with(program string) string   { return filepath.Join(m.folder, "with-"+program) }
func (m *Machine) without(module string) string { return filepath.Join(m.folder, "without-"+module) }

// Environment returns environment variables that hide all optional programs except needs, which are named as for Need.
func (m *Machine) Environment(needs ...string) []string {
	var shown, hidden, stubs []string
	for _, name := range optionalPrograms {
		if slices.Contains(needs, name) {
			shown = append(shown, m.with(name))
		} else {
			hidden = append(hidden, name)
		}
	}
	for _, name := range optionalModules {
		if !slices.Contains(needs, "python3-"+name) {
			stubs = append(stubs, m.without(name))
		}
	}
	return []string{
		"PATH=" + strings.Join(slices.Concat(m.path, shown), ":"),
		"PYTHONPATH=" + strings.Join(stubs, ":"),
		"LOSTREPLY_TEST_HIDES=" + strings.Join(hidden, " "), // see store.FindProgram
	}
}
