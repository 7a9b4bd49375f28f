package history

import (
	"encoding/json"
	"fmt"
	"math"

	"golang.org/x/text/currency"
)

// Money is an amount in the minor unit of its currency (ISO 4217), such as cents. The zero value means no amount.
type Money struct {
	Amount   int64  `json:"amount"`
	Currency string `json:"currency"`
}

// Money returns the call's Sum, or else the amount and currency in its JSON response. It is zero if either is missing.
func (c *Call) Money() (m Money) {
	if c.Sum != (Money{}) {
		return c.Sum
	}
	if json.Unmarshal([]byte(c.Reply), &m) != nil || m.String() == "" {
		return Money{}
	}
	return m
}

// IsFree reports whether the JSON response has the amount 0, as that of a trial or of a checkout that only saves a card.
func (c *Call) IsFree() bool {
	var offer struct{ Amount *int }
	err := json.Unmarshal([]byte(c.Reply), &offer)
	return err == nil && offer.Amount != nil && *offer.Amount == 0
}

// String returns a string such as "49.00 EUR". It is empty for the zero value.
func (m Money) String() string {
	unit, err := currency.ParseISO(m.Currency)
	if err != nil || m.Amount == 0 {
		return ""
	}
	return m.Major() + " " + unit.String()
}

// Major returns the amount in major units, such as "49.00".
func (m Money) Major() string {
	return fmt.Sprintf("%.*f", m.Digits(), float64(m.Amount)/math.Pow10(m.Digits()))
}

// Digits returns the number of decimal places of the currency, or 2 if it is unknown.
func (m Money) Digits() int {
	unit, err := currency.ParseISO(m.Currency)
	if err != nil {
		return 2
	}
	digits, _ := currency.Standard.Rounding(unit)
	return digits
}

// Bill is a charge that a service makes by itself, such as a subscription's renewal. It is the Fields and the Reply of
// a Call with ByService.
type Bill struct {
	Money
	// Subscription is empty for a standalone invoice, and Email if the program has given none.
	Subscription string `json:"subscription"`
	Customer     string `json:"customer"`
	Email        string `json:"email"`
	// Prices and Metadata say what the subscription is for, as opaque texts.
	Prices   string `json:"prices"`
	Metadata string `json:"metadata"`
}
