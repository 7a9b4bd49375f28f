package scenario

import (
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/scenario/yaml"
)

// eventNames returns the names of events that the system defines. A breakpoint can also name a label, such as "update
// orders".
func (s *System) eventNames() []string {
	return slices.Concat([]string{history.CommitName, history.ExitName},
		s.CallNames(), yaml.Names(s.Events), yaml.Names(s.Programs))
}

// PeerEventName returns the name of the events for calls from other programs to this one. That is the program's name.
// It returns an empty string if a named event already has that name.
func (s *System) PeerEventName(program string) string {
	if slices.Contains(yaml.Names(s.Events), program) {
		return ""
	}
	return program
}

// EventAt qualifies a label with a store or program, giving an event name such as redis.set or api.POST /orders/*/pay.
func EventAt(place, label string) string { return place + "." + label }

// SplitEvent returns the inverse of EventAt. For an unqualified name, place is empty.
func (s *System) SplitEvent(event string) (place, label string) {
	place, label, _ = strings.Cut(event, ".")
	_, isStore := s.StoreOf(yaml.Text{Value: place})
	_, isProgram := yaml.Get(s.Programs, place)
	if place == "" || label == "" || !isStore && !isProgram || slices.Contains(s.CallNames(), event) {
		return "", event
	}
	return place, label
}

// RouteEvents returns the event names that match an HTTP request to program. In their paths, * matches one segment.
func RouteEvents(events []string, program string, request history.Command) (names []string) {
	for _, event := range events {
		if matches, _ := path.Match(event, EventAt(program, request.Label())); matches {
			names = append(names, event)
		}
	}
	return names
}

// KeepsConnection reports whether the connection can stay open after the event. It can't after an exit or an email.
func (s *System) KeepsConnection(event string) bool {
	return event != history.ExitName && !strings.HasPrefix(event, MailName+".")
}

// IsStatementLabel reports whether an event's name is the label of an SQL statement. Such a label has a space, as in
// "update orders", or is a single SQL command, such as "vacuum". "commit" is a built-in name, not a label.
func IsStatementLabel(event string) bool {
	return event != history.CommitName && (strings.Contains(event, " ") || slices.Contains(sqlCommands, event))
}

// isLabel reports whether an event's name is the label of a statement, such as "update orders", or of a query to
// another server, such as "lpush".
func (s *System) isLabel(event string) bool {
	place, _ := s.SplitEvent(event)
	return place != "" || IsStatementLabel(event) ||
		s.hasOtherServers() && !strings.Contains(event, ".") && !slices.Contains(s.eventNames(), event)
}

// hasOtherServers reports whether workers may talk to a server that takes no SQL. Each protocol has labels of its own,
// so their form can't be checked.
func (s *System) hasOtherServers() bool {
	return !s.Stores().takeOnlySQL() || slices.ContainsFunc(s.Programs.Entries, func(program yaml.Entry[Program]) bool {
		return program.Value.Sidecar && len(program.Value.Host) > 0
	})
}

var route = regexp.MustCompile(`^[A-Z]+ /\S*$`)

// validateEventName returns an error if no event can have the name.
func (s *System) validateEventName(name string) error {
	place, label := s.SplitEvent(name)
	store, isStore := s.StoreOf(yaml.Text{Value: place})
	switch {
	case slices.Contains(s.eventNames(), name):
		return nil
	case place != "" && !isStore:
		if !route.MatchString(label) {
			return fmt.Errorf("a request to %s is named by its method and its path, such as %s",
				place, EventAt(place, "POST /orders/*/pay"))
		}
		return nil
	case place != "" && store.Kind.SQL && label == history.CommitName:
		return fmt.Errorf("name this commit under events in system.yaml: {database: %s, label: commit}", place)
	case place != "" && store.Kind.SQL:
		return ValidateLabel(label)
	case IsStatementLabel(name) && !s.hasOtherServers():
		return ValidateLabel(name)
	case s.isLabel(name):
		return nil
	}
	return errors.New(s.unknownEvent(name))
}

// unknownEvent returns the message for an unknown event. If the name is that of a service, it lists the service's
// calls.
func (s *System) unknownEvent(name string) string {
	if service, known := yaml.Get(s.Services, name); known && len(service.Calls.Entries) > 0 {
		calls := make([]string, 0, len(service.Calls.Entries))
		for _, call := range yaml.Names(service.Calls) {
			calls = append(calls, CallName(name, call))
		}
		return "which call of " + name + "? " + strings.Join(calls, ", ")
	}
	return yaml.Unknown("event", name, s.eventNames())
}

// sqlCommands are the first words of PostgreSQL's statements (its documentation, "SQL Commands"), without those in
// commandAliases, and without "with". MySQL adds "replace".
var sqlCommands = strings.Fields(`
	alter analyze begin call checkpoint close cluster comment commit copy create deallocate declare
	delete discard do drop execute explain fetch grant import insert listen load lock merge move
	notify prepare reassign refresh reindex release replace reset revoke rollback savepoint security select
	set show table truncate unlisten update vacuum values`)

// commandAliases maps SQL commands to the synonyms that event names use, such as "abort" to "rollback".
var commandAliases = map[string]string{"abort": "rollback", "end": "commit", "start": "begin"}

// afterWith are the commands that can follow WITH. A label joins the two, as in "with-insert booking".
var afterWith = strings.Fields("delete insert merge select update values")

// shortLabels maps the first two words of an SQL statement to the verb in its event name: INSERT INTO orders is named
// "insert orders".
var shortLabels = map[string]string{
	"delete from": "delete", "insert into": "insert", "merge into": "merge", "select from": "select",
	"truncate table": "truncate", "lock table": "lock", "update only": "update",
}

// ValidateLabel returns an error if label is not a possible summary of an SQL statement, such as "update orders".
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

// validateVerb returns an error if the verb is not valid. The argument what is the kind of verb, for the message.
func validateVerb(what, verb string, valid []string) error {
	if slices.Contains(valid, verb) {
		return nil
	}
	return errors.New(yaml.Unknown(what, verb, valid))
}
