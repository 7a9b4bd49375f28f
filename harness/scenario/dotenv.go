package scenario

import (
	"errors"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/internal/envfile"
	"lostreply/harness/internal/input"
	"lostreply/harness/internal/sandbox/secret"
)

// dotenvFile is a .env* file of the project.
type dotenvFile struct {
	envfile.Content
	path string
	// source begins its placeholders, such as dotenv:local for .env.local.
	source string
	// isNear means that it is in, above or below a program's directory. Any other probably belongs to another application.
	isNear bool
}

// AddFolder adds the .env* files that a program in a directory may read itself.
func (v *Variables) AddFolder(folder string) error {
	if slices.Contains(v.folders, folder) {
		return nil
	}
	v.folders = append(v.folders, folder)
	folder = absolute(folder)
	for _, path := range envfile.Around(folder) {
		file, err := v.readDotenv(folder, path)
		// A sandbox does not connect a FIFO, such as a password manager's .env.local, and an archive has no readable values.
		isMain := path == filepath.Join(folder, envfile.Name)
		if isMain && errors.Is(err, input.ErrIrregular) || errors.Is(err, input.ErrTooLarge) && !envfile.IsBinary(path) {
			return err // its secrets would not be masked
		}
		file.isNear = true
		if isMain {
			v.addMainDotenv(file.Entries)
		}
	}
	if root := envfile.Repository(folder); root != folder && !slices.Contains(v.repositories, root) {
		v.repositories = append(v.repositories, root)
		for _, path := range envfile.Below(root) {
			_, _ = v.readDotenv(folder, path) // trouble in another application must not stop this one
		}
	}
	return nil
}

func (v *Variables) addMainDotenv(entries []envfile.Entry) {
	for _, each := range entries {
		if _, taken := secret.Lookup(v.all, secret.Env+"."+each.Name); !taken {
			v.all = append(v.all, secret.Variable{Source: secret.Env, Name: each.Name, Value: each.Value})
		}
		v.all = append(v.all, secret.Variable{Source: dotenvSource, Name: each.Name, Value: each.Value})
	}
}

var nonWord = regexp.MustCompile(`\W+`)

// readDotenv reads a file once. After an error, the file is empty.
func (v *Variables) readDotenv(folder, path string) (*dotenvFile, error) {
	if at := slices.IndexFunc(v.files, func(f *dotenvFile) bool { return f.path == path }); at >= 0 {
		return v.files[at], nil
	}
	name, _ := filepath.Rel(folder, path) // both are absolute
	name = strings.ReplaceAll(strings.TrimPrefix(name, envfile.Name+"."), "..", "up")
	name = strings.Trim(nonWord.ReplaceAllString(name, "_"), "_")
	file := &dotenvFile{path: path, source: dotenvSource + ":" + name}
	text, err := input.ReadConfig(relative(path))
	if err == nil {
		file.Content, v.files = envfile.Parse(text), append(v.files, file)
	}
	return file, err
}

// fromFiles returns the values in all .env* files that are to be masked, and those in which only tokens are. The second
// kind keeps EMAIL_FROM=shop@example.com in a template from hiding that address in each report.
//
// They are not among v.all, from which lostreply takes a program's settings: the webhook secret in .env.production is
// not the one that the program has.
func (v *Variables) fromFiles() (whole, tokens []secret.Variable) {
	for _, file := range v.files {
		for i, entry := range slices.Concat(file.Entries, file.Readings) {
			variable := secret.Variable{Source: file.source, Name: entry.Name, Value: entry.Value}
			if i >= len(file.Entries) {
				variable.Source += "_as_read"
			}
			isKnown := func(other secret.Variable) bool { return other.Value == variable.Value }
			switch {
			case slices.ContainsFunc(v.all, isKnown):
			case envfile.IsTemplate(file.path), !file.isNear && !variable.IsCredential():
				tokens = append(tokens, variable)
			default:
				whole = append(whole, variable)
			}
		}
		tokens = append(tokens, secret.Variable{Source: file.source, Name: "DOTENV", Value: strings.Join(file.Rest, "\n")})
	}
	return whole, tokens
}

// valueOf returns the value of a placeholder. One for a file such as .env.local falls back to the environment, because
// CI does not have that file.
func (v *Variables) valueOf(placeholder string) (string, bool) {
	source, name, _ := strings.Cut(placeholder, ".")
	if !strings.HasPrefix(source, dotenvSource+":") {
		return secret.Lookup(v.all, placeholder)
	}
	if value, found := secret.Lookup(slices.Concat(v.fromFiles()), placeholder); found {
		return value, true
	}
	return secret.Lookup(v.all, secret.Env+"."+name)
}
