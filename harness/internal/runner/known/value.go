package known

import (
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"lostreply/harness/check"
	"lostreply/harness/history"
	"lostreply/harness/scenario/yaml"
)

// ValueOf returns the value of a failed line, in a form that is equal for the failures of one bug: YAML's flow style,
// with <time> and <id> in place of times and generated IDs. The line's secrets must be redacted.
func ValueOf(line check.Line) string {
	return normalize(&yaml.Node{Kind: yaml.ScalarNode, Value: unquoted(line.Value)}, line.HasViolations)
}

func unquoted(text string) string {
	if bare, err := strconv.Unquote(text); err == nil && strings.HasPrefix(text, `"`) {
		return bare
	}
	return text
}

// maxValueLength is the length of a value that still fits into a scenario. A longer one is identified by a checksum.
const maxValueLength = 300

// normalize returns the value that a node stands for. A string may be the text of a list or a mapping.
func normalize(node *yaml.Node, isUnordered bool) string {
	if parsed := parse(node.Value); parsed != nil {
		node = parsed
	}
	text := masked(node.Value)
	if node.Kind != yaml.ScalarNode {
		text = render(node, isUnordered)
	}
	if len(text) > maxValueLength {
		// The checksum is too short to be masked when it is read from an entry.
		sum := sha256.Sum256([]byte(text))
		return fmt.Sprintf("<%x.%x> %s", sum[:2], sum[2:4], masked(history.Truncate(text, maxValueLength/3)))
	}
	return text
}

// parse returns the list or mapping that text is, or nil.
func parse(text string) *yaml.Node {
	if !strings.HasPrefix(text, "[") && !strings.HasPrefix(text, "{") {
		return nil
	}
	document, problems := yaml.Parse("", []byte("value: "+text))
	if len(problems) > 0 || len(document.Root().Content) != 2 {
		return nil
	}
	return document.Root().Content[1]
}

// isGenerated reports whether a sequence or a service may have chosen the value of a column. A number that refers to
// another table does not count, because it may be a state, as in status_id.
func isGenerated(column, value string) bool {
	isReference := strings.HasSuffix(column, "_id") || strings.HasSuffix(column, "Id")
	isOwn := strings.EqualFold(column, "id") || column == "txn"
	return history.HasDigit(value) && (isOwn || isReference && !isNumber(value))
}

func isNumber(text string) bool { return strings.Trim(text, "0123456789") == "" }

func render(node *yaml.Node, isUnordered bool) string {
	var parts []string
	switch node.Kind {
	case yaml.SequenceNode:
		for _, each := range node.Content {
			parts = append(parts, render(each, false))
		}
		if isUnordered {
			slices.Sort(parts)
		}
		return "[" + strings.Join(parts, ", ") + "]"
	case yaml.MappingNode:
		for pair := range slices.Chunk(node.Content, 2) {
			value := render(pair[1], false)
			if isGenerated(pair[0].Value, pair[1].Value) {
				value = idMask
			}
			parts = append(parts, render(pair[0], false)+": "+value)
		}
		slices.Sort(parts)
		return "{" + strings.Join(parts, ", ") + "}"
	}
	return Scalar(masked(node.Value))
}

const idMask, timeMask = "<id>", "<time>"

var (
	uuid = regexp.MustCompile(`(?i)[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)
	date = regexp.MustCompile(`\d{4}-\d{2}-\d{2}([T ]\d{2}:\d{2}(:\d{2}(\.\d+)?)?(Z|[+-]\d{2}(:?\d{2})?)?)?`)
	// unixTime matches the seconds or milliseconds of the years 2023 to 2039.
	unixTime = regexp.MustCompile(`\b(1[7-9]|2[01])\d{8}(\d{3})?(\.\d+)?\b`)
	token    = regexp.MustCompile(`[A-Za-z0-9]{6,}`)
	hex      = regexp.MustCompile(`^[0-9a-f]+$`)
	// camelCase matches a name such as threeDS2Failed.
	camelCase = regexp.MustCompile(`^([A-Z]?[a-z]{3,}|[A-Z]{2}\d?|\d)+$`)
)

// masked replaces the times and the generated IDs in a text.
func masked(text string) string {
	text = date.ReplaceAllString(uuid.ReplaceAllString(text, idMask), timeMask)
	return token.ReplaceAllStringFunc(unixTime.ReplaceAllString(text, timeMask), func(word string) string {
		isRandom := hex.MatchString(word) || len(word) >= 12 && !camelCase.MatchString(word)
		if isRandom && history.HasDigit(word) && !isNumber(word) {
			return idMask
		}
		return word
	})
}

// plain matches a string that needs no quotes in YAML's flow style.
var plain = regexp.MustCompile(`^(-\d|[\pL\pN</_])([\pL\pN<>/_.@+*→ -]|:[\pL\pN*])*$`)

// Scalar returns a text as a YAML scalar that is valid within braces.
func Scalar(text string) string {
	if plain.MatchString(text) && !strings.HasSuffix(text, " ") {
		return text
	}
	return strconv.Quote(text)
}

// asYAML returns what to write under `was` for a value.
func asYAML(value string) string {
	if parse(value) != nil {
		return value
	}
	return Scalar(value)
}
