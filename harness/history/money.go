package history

import (
	"encoding/json"
	"fmt"
	"math"

	"golang.org/x/text/currency"
)

// Money is an amount in the smallest unit of its currency, as services count it (ISO 4217). The zero value is none.
type Money struct {
	Amount   int64
	Currency string
}

// Money returns the amount in the reply to a call. It is the zero value if there is none, or no currency.
func (c *Call) Money() (m Money) {
	if json.Unmarshal([]byte(c.Reply), &m) != nil || m.String() == "" {
		return Money{}
	}
	return m
}

// String returns a text such as "49.00 EUR". It is empty for the zero value.
func (m Money) String() string {
	unit, err := currency.ParseISO(m.Currency)
	if err != nil || m.Amount == 0 {
		return ""
	}
	digits, _ := currency.Standard.Rounding(unit)
	return fmt.Sprintf("%.*f %s", digits, float64(m.Amount)/math.Pow10(digits), unit)
}
