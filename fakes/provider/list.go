package provider

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"lostreply/harness/scenario/yaml"
)

// list returns the items of a list call, newest first. isGuess is true if the request has a parameter that the service
// does not describe, which may be a filter, or a filter that it can't interpret.
func (e *execution) list() (items []any, isGuess bool) {
	listing := e.Call.Lists
	known := slices.Concat(
		yaml.Names(listing.Where),
		listing.Ignore,
		[]string{listing.Since, listing.Until, e.Call.Ref},
	)
	since, _, hasSince := period(Field(e.Fields, listing.Since))
	_, until, hasUntil := period(Field(e.Fields, listing.Until))
	isGuess = hasUnknown(e.Sent, "", known) ||
		!hasSince && Field(e.Fields, listing.Since) != nil || !hasUntil && Field(e.Fields, listing.Until) != nil

	items = []any{}
	for _, o := range slices.Backward(e.objects) {
		switch {
		case o.kind != listing.Of.Value || o.isAssumed || o.currentState().Gone:
		case e.target != nil && !o.belongsTo(e.target):
		case hasSince && o.created.Before(since), hasUntil && !o.created.Before(until):
		case !e.passesFilters(o):
			isGuess = isGuess || e.mayPassFilters(o)
		case listing.Item.Given():
			items = append(items, render(listing.Item.Plain(), e.scopeAbout(o).value))
		default:
			items = append(items, e.view(o, true))
		}
	}
	return items, isGuess
}

func (e *execution) passesFilters(o *object) bool {
	return !slices.ContainsFunc(e.Call.Lists.Where.Entries, func(filter yaml.Entry[string]) bool {
		return e.excludes(filter, o)
	})
}

// excludes reports whether the request has the filter, and the object has none of its values.
func (e *execution) excludes(filter yaml.Entry[string], o *object) bool {
	wanted, value := Field(e.Fields, filter.Name), e.Field(o.id, filter.Value)
	return wanted != nil && Text(wanted) != value && !slices.Contains(valuesOf(wanted), value)
}

// mayPassFilters reports whether each filter that excludes the object may mean something else than a list of values, as
// with status=any or amount[gt]=0.
func (e *execution) mayPassFilters(o *object) bool {
	definition, _ := yaml.Get(e.service.Objects, o.kind)
	isNoState := func(value string) bool { return !slices.Contains(yaml.Names(definition.States), value) }
	return !slices.ContainsFunc(e.Call.Lists.Where.Entries, func(filter yaml.Entry[string]) bool {
		wanted := Field(e.Fields, filter.Name)
		_, hasOperator := wanted.(map[string]any)
		hasUnknownState := e.Field(o.id, filter.Value) == o.state && slices.ContainsFunc(valuesOf(wanted), isNoState)
		return e.excludes(filter, o) && !hasOperator && !hasUnknownState
	})
}

// valuesOf returns the alternatives in a filter, which is a list or is separated by commas.
func valuesOf(filter any) (values []string) {
	list, isList := filter.([]any)
	if !isList {
		return strings.Split(Text(filter), ",")
	}
	for _, each := range list {
		values = append(values, Text(each))
	}
	return values
}

// hasUnknown reports whether a request has a parameter that is not among the known ones. prefix is the path of fields.
func hasUnknown(fields map[string]any, prefix string, known []string) bool {
	for name, value := range fields {
		inner, isObject := value.(map[string]any)
		if !slices.Contains(known, prefix+name) && (!isObject || hasUnknown(inner, prefix+name+".", known)) {
			return true
		}
	}
	return false
}

// period returns the day or the second that a filter names, as a date, an ISO 8601 time or a Unix time.
func period(value any) (start, end time.Time, isValid bool) {
	text := Text(value)
	if day, err := time.Parse(time.DateOnly, text); err == nil {
		return day, day.AddDate(0, 0, 1), true
	}
	for _, layout := range []string{time.RFC3339, "2006-01-02T15:04:05Z0700", "2006-01-02T15:04:05"} {
		if at, err := time.Parse(layout, text); err == nil {
			return at, at.Add(time.Second), true
		}
	}
	seconds, err := strconv.ParseUint(text, 10, 32) // more would be milliseconds
	return time.Unix(int64(seconds), 0), time.Unix(int64(seconds)+1, 0), err == nil
}
