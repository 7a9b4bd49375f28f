package scenario

import (
	"cmp"
	"encoding/json"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/scenario/yaml"
)

// This file implements ${captured.NAME}: a value that a step takes from a response or an email, for later steps.

var (
	capturedPlaceholder = regexp.MustCompile(`\$\{captured\.([^{}]*)\}`)
	captureName         = regexp.MustCompile(`^[A-Za-z][\w-]*$`)
)

// Captured has the values of a run by name. Each is a string, a json.Number or a bool.
type Captured map[string]any

// MarkCaptured records that the steps from now on can use a captured value.
func (p *Plan) MarkCaptured(at yaml.Position, name string) {
	if !captureName.MatchString(name) {
		p.Problemf(at, "%q can't name a value: use letters, digits, _ and -", name)
	}
	p.result.captures = append(p.result.captures, name)
}

// validateCaptures reports the values that a step uses before another has captured them.
func (p *Plan) validateCaptures(step Step) {
	_, missing := Captured(nil).Into(step.Action)
	for _, name := range missing {
		if !slices.Contains(p.result.captures, name) {
			p.Problemf(step.At, "%s (captured by an earlier step)", yaml.Unknown("value", name, p.result.captures))
		}
	}
}

// Captures reports whether a step captures a value.
func (s *Scenario) Captures() bool { return len(s.planned.captures) > 0 }

// BeginsWithCapture reports whether a text begins with a captured value.
func BeginsWithCapture(text string) bool {
	match := capturedPlaceholder.FindStringIndex(text)
	return match != nil && match[0] == 0
}

// WithSampleCaptures replaces the captured values in a query by a number, so that its syntax can be checked.
func WithSampleCaptures(query string) string { return capturedPlaceholder.ReplaceAllString(query, "0") }

// Into returns a copy of an action in whose keys the values replace their placeholders, and the names that c lacks. It
// leaves out a title, which must be the same in every run, and the steps that the action contains.
func (c Captured) Into(action Action) (_ Action, missing []string) {
	e := expansion{values: c}
	return e.of(reflect.ValueOf(action)).Interface().(Action), e.missing
}

type expansion struct {
	values  Captured
	missing []string
	isSQL   bool // of the current key
}

func (e *expansion) text(text string) string {
	return capturedPlaceholder.ReplaceAllStringFunc(text, func(match string) string {
		name := capturedPlaceholder.FindStringSubmatch(match)[1]
		value, isKnown := e.values[name]
		if !isKnown {
			e.missing = append(e.missing, name)
			return match
		}
		if e.isSQL { // a text is written between quotes there
			return strings.ReplaceAll(fmt.Sprint(value), "'", "''")
		}
		return fmt.Sprint(value)
	})
}

// typed returns the value of a text that is a single placeholder, so that a number stays a number in JSON.
func (e *expansion) typed(text string) (any, bool) {
	match := capturedPlaceholder.FindStringSubmatch(text)
	if match == nil || match[0] != text || e.values[match[1]] == nil {
		return nil, false
	}
	if number, isNumber := e.values[match[1]].(json.Number); isNumber {
		if whole, err := number.Int64(); err == nil {
			return whole, true
		}
	}
	return e.values[match[1]], true
}

func (e *expansion) of(v reflect.Value) reflect.Value {
	copied := reflect.New(v.Type()).Elem()
	copied.Set(v)
	switch kind := v.Kind(); {
	case kind == reflect.String:
		copied.SetString(e.text(v.String()))
	case kind == reflect.Struct && v.Type() != reflect.TypeFor[Step]():
		for i := range v.NumField() {
			if field := v.Type().Field(i); field.IsExported() && !slices.Contains([]string{"Title", "Source"}, field.Name) {
				outer := e.isSQL
				e.isSQL = outer || slices.Contains([]string{"Never", "Of", "Run"}, field.Name)
				copied.Field(i).Set(e.of(v.Field(i)))
				e.isSQL = outer
			}
		}
		if value, isValue := copied.Addr().Interface().(*yaml.Value); isValue {
			if text, isText := v.Interface().(yaml.Value).Data.(string); isText {
				whole, _ := e.typed(text)
				value.Data, value.Source = cmp.Or(whole, value.Data), e.text(value.Source)
			}
		}
	case kind == reflect.Pointer && !v.IsNil():
		copied.Set(e.of(v.Elem()).Addr())
	case kind == reflect.Interface && !v.IsNil():
		copied.Set(e.of(v.Elem()))
	case kind == reflect.Slice && !v.IsNil():
		copied.Set(reflect.MakeSlice(v.Type(), v.Len(), v.Len()))
		for i := range v.Len() {
			copied.Index(i).Set(e.of(v.Index(i)))
		}
	}
	return copied
}
