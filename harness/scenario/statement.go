package scenario

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/yaml"
)

// sqlCommands are the first words of PostgreSQL's statements (its documentation, "SQL Commands"), without those in
// commandAliases, and without "with".
var sqlCommands = strings.Fields(`
	alter analyze begin call checkpoint close cluster comment commit copy create deallocate declare
	delete discard do drop execute explain fetch grant import insert listen load lock merge move
	notify prepare reassign refresh reindex release reset revoke rollback savepoint security select
	set show table truncate unlisten update vacuum values`)

// commandAliases maps first words to those that labels use instead.
var commandAliases = map[string]string{
	"abort": "rollback", "end": "commit", "start": "begin",
}

// afterWith are the commands that can follow WITH. A label joins the two, as in "with-insert booking".
var afterWith = strings.Fields("delete insert merge select update values")

// shortLabels maps the first two words of statements to those of their labels, which are shorter.
var shortLabels = map[string]string{
	"delete from": "delete", "insert into": "insert", "merge into": "merge", "select from": "select",
	"truncate table": "truncate", "lock table": "lock", "update only": "update",
}

// ValidateLabel returns an error if no SQL statement can have the label.
func ValidateLabel(label string) error {
	words := strings.Fields(strings.ToLower(label))
	if len(words) == 0 {
		return errors.New("the label is empty")
	}
	if other, known := commandAliases[words[0]]; known {
		return fmt.Errorf("no statement has the label %s: it is called %s", words[0], other)
	}
	if len(words) > 2 {
		if verb, ok := shortLabels[words[0]+" "+words[1]]; ok {
			return fmt.Errorf("no statement has the label %q: it is called %q",
				strings.Join(words, " "), verb+" "+strings.Join(words[2:], " "))
		}
	}
	if verb, ok := strings.CutPrefix(words[0], "with-"); ok {
		return validateVerb("verb after with- in a label", verb, afterWith)
	}
	return validateVerb("verb of a label", words[0], append([]string{"with"}, sqlCommands...))
}

// validateVerb returns an error if the verb is not valid. What names it in the message.
func validateVerb(what, verb string, valid []string) error {
	if slices.Contains(valid, verb) {
		return nil
	}
	return errors.New(yaml.Unknown(what, verb, valid))
}

// validateStatement reports an event whose label no statement can have.
func (e *NamedEvent) validateStatement(problems *problemList, name string) {
	if e.Label != "" {
		if err := ValidateLabel(e.Label); err != nil {
			problems.addf(e.At, "event %s can never happen: %v", name, err)
		}
	}
}
