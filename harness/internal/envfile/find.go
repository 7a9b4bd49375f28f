// Package envfile finds and parses a project's .env files.
package envfile

import (
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// Name is the name of the main file of a directory, and the prefix of the others.
const Name = ".env"

// maxDepth is how many levels of directories are searched. It is enough for apps/shop/api/config/.env.
const maxDepth = 4

var templateName = regexp.MustCompile(`(?i)[._-](example|sample|template|dist)\b`)

// IsTemplate reports whether a file is meant to be copied and filled in, such as .env.example.
func IsTemplate(path string) bool { return templateName.MatchString(filepath.Base(path)) }

// IsBinary reports whether a regular file begins like an archive or an encrypted file.
func IsBinary(path string) bool {
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()
	start, _ := io.ReadAll(io.LimitReader(file, 8<<10))
	return slices.Contains(start, 0)
}

// Repository returns the root of the Git repository that has an absolute directory, or else the directory itself.
func Repository(folder string) string {
	for at := folder; at != filepath.Dir(at); at = filepath.Dir(at) {
		if _, err := os.Lstat(filepath.Join(at, ".git")); err == nil {
			return at
		}
	}
	return folder
}

// Around returns the files that a program in an absolute directory is likely to read: those in it, below it, and above it
// in its repository.
func Around(folder string) []string {
	files := Below(folder)
	for root := Repository(folder); folder != root; {
		folder = filepath.Dir(folder)
		files = append(files, below(folder, 0)...)
	}
	return files
}

// Below returns the files in a directory, and then those in its subdirectories.
func Below(folder string) []string { return below(folder, maxDepth) }

func below(folder string, depth int) []string {
	var files, deeper []string
	entries, _ := os.ReadDir(folder) // a program can't list it either
	for _, entry := range entries {
		path := filepath.Join(folder, entry.Name())
		isInFolderOfFiles := strings.Contains(path, "/.envs/") // as in Cookiecutter Django
		switch {
		case !entry.IsDir() && (strings.HasPrefix(entry.Name(), Name) || isInFolderOfFiles):
			files = append(files, path)
		case entry.IsDir() && depth > 0 && !hasOthersFiles(entry):
			deeper = append(deeper, below(path, depth-1)...)
		}
	}
	return append(files, deeper...)
}

// hasOthersFiles reports whether a directory belongs to a package manager or to Git.
func hasOthersFiles(folder fs.DirEntry) bool {
	return slices.Contains([]string{".git", "node_modules", "site-packages", "vendor"}, folder.Name())
}
