package scenario

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/internal/input"
	"lostreply/harness/scenario/yaml"
)

// ServicesFolder is the directory next to system.yaml in which NAME.yaml describes the service NAME.
const ServicesFolder = "services"

var (
	serviceName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9_-]*$`)
	contentLine = regexp.MustCompile(`(?m)^[ \t]*[^#\s]`)
)

// ServiceFiles reads the user's service files of the system in a directory. A file that has only comments is skipped,
// and so is one with problems.
func ServiceFiles(folder string) (yaml.Map[Service], yaml.Problems) {
	var services yaml.Map[Service]
	var problems problemList
	folder = filepath.Join(folder, ServicesFolder)
	files, err := os.ReadDir(folder)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		problems.addf(yaml.StartOf(folder), "can't be read: %v", err)
	}
	for _, file := range files {
		if file.IsDir() || !IsYAML(file.Name()) || strings.HasPrefix(file.Name(), ".") {
			continue
		}
		path, name := filepath.Join(folder, file.Name()), strings.TrimSuffix(file.Name(), filepath.Ext(file.Name()))
		entry := yaml.Entry[Service]{Name: name, At: yaml.StartOf(path), Value: Service{IsDescribed: true}}
		switch source, err := input.ReadConfig(path); {
		case err != nil:
			problems.addf(entry.At, "can't be read: %v", err)
		case !contentLine.Match(source):
		case !serviceName.MatchString(name):
			problems.addf(entry.At, "%q can't name a service: rename the file, with letters, digits, _ and -", name)
		case slices.Contains(yaml.Names(services), name):
			problems.addf(entry.At, "a second file describes %s: merge the two", name)
		default:
			found := yaml.Load(path, source, &entry.Value)
			if problems.add(found); len(found) == 0 {
				services.Entries = append(services.Entries, entry)
			}
		}
	}
	return services, problems.list
}

// isServiceFile reports whether a YAML file describes a service, and so is not a scenario.
func isServiceFile(path string) bool {
	folder := filepath.Dir(absolute(path))
	if filepath.Base(folder) != ServicesFolder {
		return false
	}
	_, err := os.Stat(filepath.Join(filepath.Dir(folder), SystemFile))
	return err == nil
}

// addServiceFiles completes the services from the user's files. system.yaml need not list them.
func (s *System) addServiceFiles(problems *problemList) {
	files, found := ServiceFiles(s.Folder)
	problems.add(found)
	s.DropSuperseded(files)
	for _, file := range files.Entries {
		if at := slices.Index(yaml.Names(s.Services), file.Name); at >= 0 {
			s.Services.Entries[at].Value.inherit(file.Value)
			continue
		}
		if len(file.Value.Host) == 0 && file.Value.OpenAPI.Value == "" && !slices.Contains(BuiltInNames(), file.Name) {
			problems.addf(file.At, "where do programs call %s? add its host, such as host: api.example.com", file.Name)
		}
		s.Services.Entries = slices.Insert(s.Services.Entries, 0, file) // its host wins over a built-in service's
	}
}
