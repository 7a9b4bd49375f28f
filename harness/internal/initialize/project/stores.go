package project

import (
	"path/filepath"
	"slices"
	"strings"

	"lostreply/harness/internal/items"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/internal/runner/route"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// addStore adds the store that a refused connection tried to reach, unless the system already has it.
func (s *System) addStore(call route.RefusedConnection) {
	kind := call.Store.Name
	database, place := call.Store.NewDatabase(), scenario.Place{Database: call.Database}
	isThere := func(each scenario.Store) bool { return slices.Contains(each.Places, place) }
	switch {
	case call.Store.Key != "":
		s.described.AddServer(call.Store.Key)
	case !s.described.Stores().Have(kind):
		s.addDatabase(strings.ToLower(kind), database)
	case call.Database != "" && !slices.ContainsFunc(s.described.Stores(), isThere):
		s.isMainUsed, database.Places = true, scenario.Places{place}
		s.addDatabase(call.Database, database)
	}
}

// addDatabase adds a database, which replaces the main database if that is still unused. The setup also runs
// for each additional database server.
func (s *System) addDatabase(name string, database scenario.Database) {
	var main scenario.Database
	if len(s.described.Databases.Entries) > 0 {
		main = s.described.Databases.Entries[0].Value
	}
	if !s.isMainUsed {
		name, s.isMainUsed = mainDatabase, true
	} else {
		name = s.nameFor(scenario.Place{Host: nameFrom(name, "_")})
	}
	if name == mainDatabase || database.File == "" {
		database.Setup = main.Setup
	}
	yaml.Set(&s.described.Databases, name, database)
}

// AddFiles adds the embedded databases, such as SQLite files, that a run opened. To exclude temporary files, a file is
// added only if the setup created it or a second run opens it too. inDoubt is true if a file awaits that second run.
func (s *System) AddFiles(files []fixture.StoreFile) (inDoubt bool, _ error) {
	err := s.change(func() error {
		for _, file := range files {
			path, err := relativeTo(s.Dir.home, file.Path)
			if inProject, _ := relativeTo(".", file.Path); !filepath.IsLocal(inProject) {
				path = file.Path
			}
			switch {
			case err != nil:
				return err
			case slices.ContainsFunc(s.described.Stores(), func(each scenario.Store) bool { return each.File == path }):
			case file.BySetup || slices.Contains(s.filesSeen, path):
				name, _, _ := strings.Cut(strings.TrimLeft(filepath.Base(path), "."), ".")
				s.addDatabase(name, scenario.Database{Server: file.Kind.NewDatabase().Server, File: path})
			default:
				s.filesSeen, inDoubt = append(s.filesSeen, path), true
			}
		}
		return nil
	})
	return inDoubt, err
}

// withoutPortChecks removes the connections that sent no data, such as a check that a port is open, unless there are no
// others. An empty connection proves nothing then: the run was aborted because of another connection, perhaps just
// before the real client connected.
func withoutPortChecks(refused []route.RefusedConnection) []route.RefusedConnection {
	others := items.Filter(refused, func(call route.RefusedConnection) bool { return !call.IsEmpty })
	if len(others) == 0 {
		return refused
	}
	return others
}

// hasStoreAt reports whether a store lists an address, with its port.
func (s *System) hasStoreAt(address scenario.Place) bool {
	isSame := func(place scenario.Place) bool { return place.Port != 0 && place.Matches(address.Host, address.Port) }
	return slices.ContainsFunc(s.described.Stores(), func(each scenario.Store) bool {
		return slices.ContainsFunc(each.Places, isSame)
	})
}

// addStoreAddress routes an address to the default store of a kind. If there is no default, it does nothing, and the
// run reports the refused connection.
func (s *System) addStoreAddress(kind *scenario.StoreKind, address scenario.Place) {
	name := s.described.Stores().DefaultOf(kind.Name)
	if server := s.described.Servers[kind.Key]; server != nil {
		server.Places = append(server.Places, address)
	} else if database, found := yaml.Get(s.described.Databases, name); found {
		database.Places = append(database.Places, address)
		yaml.Set(&s.described.Databases, name, database)
		s.isMainUsed = s.isMainUsed || name == mainDatabase
	}
}

// MoveSetupToRedis gives the setup to Redis if it has written there, and a new system has used no database. It reports
// whether it has. written names the stores to which the setup has written.
func (s *System) MoveSetupToRedis(written []string) (isMoved bool, _ error) {
	err := s.change(func() error {
		if s.HasFile() || s.isMainUsed || !slices.Contains(written, scenario.RedisName) {
			return nil
		}
		s.described.AddServer(scenario.RedisName)
		s.described.Servers[scenario.RedisName].Setup = s.described.Databases.Entries[0].Value.Setup
		s.described.Databases, isMoved = yaml.Map[scenario.Database]{}, true
		return nil
	})
	return isMoved, err
}
