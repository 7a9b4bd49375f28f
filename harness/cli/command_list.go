package cli

import (
	"strings"
	"unicode/utf8"
)

// maxNameWidth is the greatest width of the column with the names. A longer name pushes the title in its own row to the
// right, and leaves the other rows as they are.
const maxNameWidth = 32

// listCommand lists scenarios.
type listCommand struct {
	selection `embed:""`
}

func (c *listCommand) Run() error {
	chosen, err := c.load()
	if err != nil {
		return err
	}
	systemWidth, nameWidth := 0, 0
	for _, s := range chosen.scenarios {
		systemWidth = max(systemWidth, utf8.RuneCountInString(s.System.Name.Value))
		nameWidth = max(nameWidth, min(utf8.RuneCountInString(s.Name()), maxNameWidth))
	}
	for _, s := range chosen.scenarios {
		var notes []string
		if s.Variant.Value != "" {
			notes = append(notes, "variant "+s.Variant.Value)
		}
		for _, tag := range s.Tags {
			notes = append(notes, "tag "+tag.Value)
		}
		note := ""
		if len(notes) > 0 {
			note = " (" + strings.Join(notes, ", ") + ")"
		}
		printf("%-*s  %-*s  %s%s\n", systemWidth, s.System.Name.Value, nameWidth, s.Name(), s.Title, note)
	}
	if len(chosen.leftOut) > 0 {
		printf("left out, tagged slow: %s\n", summariseNames(chosen.leftOut))
	}
	if len(chosen.tags) > 0 {
		printf("tags: %s\n", strings.Join(chosen.tags, ", "))
	}
	return nil
}
