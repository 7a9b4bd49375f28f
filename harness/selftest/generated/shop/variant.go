package main

import (
	"cmp"
	"encoding/json"
	"os"
	"regexp"
	"slices"
)

// variant has the fields of generated.Program that this program needs. It comes from a file, so that the commands
// are the same with and without a bug.
var variant struct {
	Design, Way, Bug string
	Provider         string
	Habits           []string
	Surroundings     []string
	Bulk             bool
	Words            map[string]string
}

func readVariant() error {
	text, err := os.ReadFile("variant.json")
	if err != nil {
		return err
	}
	return json.Unmarshal(text, &variant)
}

func way(name string) bool   { return variant.Way == name }
func habit(name string) bool { return slices.Contains(variant.Habits, name) }
func bug(name string) bool   { return variant.Bug == name }

func surrounding(name string) bool { return slices.Contains(variant.Surroundings, name) }

var word = regexp.MustCompile(`'[^']*'|\w+`)

// spell replaces the identifiers and status values in SQL or a Redis key with those configured for this generated
// program.
func spell(text string) string {
	return word.ReplaceAllStringFunc(text, func(each string) string { return cmp.Or(variant.Words[each], each) })
}

// state is the status of an order.
type state string

const (
	open      state = "open"    // nobody has asked to pay for it
	pending   state = "pending" // it waits for its payment
	paid      state = "paid"
	failed    state = "failed"
	cancelled state = "cancelled"
)

// stateOf parses an order status from the database, where it may be encoded as a number.
func stateOf(saved string) state {
	for _, each := range []state{open, pending, paid, failed, cancelled} {
		if spell(each.sql()) == saved {
			return each
		}
	}
	return state(saved)
}

func (s state) sql() string { return "'" + string(s) + "'" }
