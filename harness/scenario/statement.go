package scenario

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/yaml"
)

// commands are the first words of PostgreSQL's statements (its documentation, "SQL Commands"), without those in
// otherCommands, and without "with".
var commands = strings.Fields(`
	alter analyze begin call checkpoint close cluster comment commit copy create deallocate declare
	delete discard do drop execute explain fetch grant import insert listen load lock merge move
	notify prepare reassign refresh reindex release reset revoke rollback savepoint security select
	set show table truncate unlisten update vacuum values`)

// otherCommands maps first words to those that labels use instead.
var otherCommands = map[string]string{
	"abort": "rollback", "end": "commit", "start": "begin",
}

// afterWith are the commands that can follow WITH. A label joins the two, as in "with-insert booking".
var afterWith = strings.Fields("delete insert merge select update values")

// noise maps the first two words of statements to those of their labels, which are shorter.
var noise = map[string]string{
	"delete from": "delete", "insert into": "insert", "merge into": "merge", "select from": "select",
	"truncate table": "truncate", "lock table": "lock", "update only": "update",
}

// CheckLabel returns an error if no SQL statement can have the label.
func CheckLabel(label string) error {
	words := strings.Fields(strings.ToLower(label))
	if len(words) == 0 {
		return errors.New("the label is empty")
	}
	if other, known := otherCommands[words[0]]; known {
		return fmt.Errorf("no statement has the label %s: it is called %s", words[0], other)
	}
	if len(words) > 2 {
		if verb, leavesOut := noise[words[0]+" "+words[1]]; leavesOut {
			return fmt.Errorf("no statement has the label %q: it is called %q",
				strings.Join(words, " "), verb+" "+strings.Join(words[2:], " "))
		}
	}
	if verb, within := strings.CutPrefix(words[0], "with-"); within {
		return knownCommand("verb after with- in a label", verb, afterWith)
	}
	return knownCommand("verb of a label", words[0], append([]string{"with"}, commands...))
}

// knownCommand returns an error if the verb is not valid. What names it in the message.
func knownCommand(what, verb string, valid []string) error {
	if slices.Contains(valid, verb) {
		return nil
	}
	return errors.New(yaml.Unknown(what, verb, valid))
}

// checkStatement reports an event whose label no statement can have.
func (named *NamedEvent) checkStatement(problems *problemList, name string) {
	if named.Label != "" {
		if err := CheckLabel(named.Label); err != nil {
			problems.addf(named.At, "event %s can never happen: %v", name, err)
		}
	}
}
