package scenario

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/scenario/yaml"
)

// scenarioFiles returns the scenario files below a folder, in natural order.
func scenarioFiles(folder string) ([]string, error) {
	var files []string
	err := filepath.WalkDir(folder, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		name := entry.Name()
		if entry.IsDir() {
			if path != folder && isIgnoredFolder(name) {
				return filepath.SkipDir
			}
			return nil
		}
		if isYAML(name) && name != SystemFile {
			files = append(files, path)
		}
		return nil
	})
	slices.SortStableFunc(files, naturalOrder)
	return files, err
}

// isIgnoredFolder returns true for folders that are never searched for scenarios.
func isIgnoredFolder(folder string) bool {
	switch folder {
	case "node_modules", mutationsFolder, evidenceFolder:
		return true
	default:
		return strings.HasPrefix(folder, ".")
	}
}

func isYAML(name string) bool {
	extension := filepath.Ext(name)
	return extension == ".yaml" || extension == ".yml"
}

// similarFileHint returns the end of the message for a missing file. It names a file with a similar name, if there is
// one.
func similarFileHint(path string) string {
	entries, err := os.ReadDir(filepath.Dir(path))
	if err != nil {
		return ""
	}
	var names []string
	for _, entry := range entries {
		names = append(names, entry.Name())
	}
	if near, ok := yaml.Nearest(filepath.Base(path), names); ok {
		return fmt.Sprintf("; did you mean %s?", filepath.Join(filepath.Dir(path), near))
	}
	return ""
}

// absolute returns the absolute path, or the path itself if that can't be found out.
func absolute(path string) string {
	if abs, err := filepath.Abs(path); err == nil {
		return abs
	}
	return path
}

// relative returns a path relative to the working directory, if it is below that.
func relative(path string) string {
	workDir, err := os.Getwd()
	if err != nil {
		return path
	}
	rel, err := filepath.Rel(workDir, path)
	if err != nil || strings.HasPrefix(rel, "..") {
		return path
	}
	return rel
}

// resolveLink returns the target of a link, or the file itself if it is no link. The paths in a linked system file are
// relative to the target's folder, not to the link's.
func resolveLink(file string) string {
	if target, err := os.Readlink(file); err == nil {
		if !filepath.IsAbs(target) {
			target = filepath.Join(filepath.Dir(file), target)
		}
		return target
	}
	return file
}

// numberOrText matches a number, or the text before the next number.
var numberOrText = regexp.MustCompile(`\d+|\D+`)

// naturalOrder compares names like a reader: T2 comes before T10. The result is as for cmp.Compare.
func naturalOrder(a, b string) int {
	partsA, partsB := numberOrText.FindAllString(a, -1), numberOrText.FindAllString(b, -1)
	for i := range min(len(partsA), len(partsB)) {
		if order := comparePart(partsA[i], partsB[i]); order != 0 {
			return order
		}
	}
	return cmp.Compare(len(partsA), len(partsB))
}

// comparePart compares two numbers by their value, and anything else as text.
func comparePart(a, b string) int {
	if isDigit(a[0]) && isDigit(b[0]) {
		digitsA, digitsB := strings.TrimLeft(a, "0"), strings.TrimLeft(b, "0")
		return cmp.Or(cmp.Compare(len(digitsA), len(digitsB)), cmp.Compare(digitsA, digitsB), cmp.Compare(a, b))
	}
	return cmp.Compare(a, b)
}

func isDigit(b byte) bool { return b >= '0' && b <= '9' }
