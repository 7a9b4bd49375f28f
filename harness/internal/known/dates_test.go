package known

import (
	"strings"
	"testing"
	"time"
)

func valueOn(day Day, text string) Value {
	return ValueOf(text, false, day.Time().Add(23*time.Hour), day)
}

func TestDatesCountFromTheStart(t *testing.T) {
	for _, row := range []struct {
		name           string
		entry          Entry
		day            Day
		same, separate string
	}{
		{"a file without a day", Entry{Was: "[2027-01-13T00:05Z]"}, "2028-06-06", "[2028-06-07T00:05:09Z]", "[2028-06-08T00:05:09Z]"},
		{"Unix time", Entry{Was: "[2027-01-13T00:05Z]"}, "2028-06-06", "[1843949100]", "[1843952700]"},
		{"30 days", Entry{Was: "2028-07-06", Day: "2028-06-06"}, "2029-02-06", "2029-03-08", "2029-04-07"},
		{"a month", Entry{Was: "2028-07-06", Day: "2028-06-06"}, "2029-02-13", "2029-03-13", "2029-04-13"},
		{"the next month's first", Entry{Was: "2027-02-01"}, "2028-12-19", "2029-01-01", "2028-12-01"},
		{"the month's last", Entry{Was: "2027-01-31"}, "2028-02-08", "2028-02-29", "2028-03-31"},
		{"a literal", Entry{Was: "[2020-02-02, 2027-01-13]"}, "2028-06-06", "[2020-02-02, 2028-06-07]", "[2020-02-03, 2028-06-07]"},
		{"local time", Entry{Was: "2027-01-13T01:05+01:00"}, "2028-06-06", "2028-06-07T02:05:00+02:00", "2028-06-07T03:05:00+02:00"},
		{"local midnight", Entry{Was: "2027-01-14T00:00+01:00"}, "2028-06-06", "2028-06-08T00:00:00+02:00", "2028-06-09T00:00:00+02:00"},
		{"in a key", Entry{Was: "[digest-2027-01-13, mail:20270112]"}, "2028-06-06", "[digest-2028-06-07, mail:20280606]", "[digest-2028-06-07, mail:20280607]"},
		{"a period", Entry{Was: "[2027-01, INV-2027-0002]"}, "2028-06-06", "[2028-06, INV-2028-0002]", "[2028-07, INV-2028-0002]"},
		{"a week and a day", Entry{Was: "[2027-W02, day-20830]"}, "2027-01-19", "[2027-W03, day-20837]", "[2027-W03, day-20838]"},
		{"a term", Entry{Was: "due 02/11/2027"}, "2027-01-19", "due 02/18/2027", "due 02/19/2027"},
		{"without a year", Entry{Was: "[Feb 12, INV270112, 2027-Q1]"}, "2028-06-06", "[Jul 7, INV280606, 2028-Q2]", "[Jul 6, INV280606, 2028-Q2]"},
		{"an amount", Entry{Was: "2027"}, "2028-06-06", "2027", "4054"},
	} {
		if !valueOn(row.day, row.same).Matches(row.entry) || valueOn(row.day, row.separate).Matches(row.entry) {
			t.Errorf("%s: on %s, %s must match %s, but not %s", row.name, row.day, row.entry.Was, row.same, row.separate)
		}
	}
}

func TestAFixedStartMovesNoDate(t *testing.T) {
	if ValueOf("2028-06-07", false, Day("2028-06-06").Time(), "").Matches(Entry{Was: "2027-01-13"}) {
		t.Error("a scenario with a date of its own has matched another date")
	}
}

func TestValuesOfTwoWeeksAreAlike(t *testing.T) {
	first, second := valueOn("2028-06-06", "[2028-06-16, 2]"), valueOn("2028-06-13", "[2028-06-23, 2]")
	start := first.Day.Time()
	if first.Shape(start) != second.Shape(start) || first.Masked([]Value{second}) != first.Text {
		t.Errorf("the shapes are %s and %s, and masked it is %s", first.Shape(start), second.Shape(start), first.Masked([]Value{second}))
	}
	huge := func(day Day) Value { return valueOn(day, "["+strings.Repeat(string(day)+", ", maxRows)+"1]") }
	if !huge("2028-06-06").Matches(Entry{Was: huge(firstDay).Text}) {
		t.Error("a checksum depends on the day")
	}
}

func TestTheDayIsStored(t *testing.T) {
	written := Entry{Check: "due", Was: "2028-06-07", Day: "2028-06-06", Fault: WithoutFault, Line: 8}
	if read, problems := parse("a.known", format([]Entry{written})); len(read) != 1 || read[0] != written {
		t.Errorf("read %v, with the problems %v", read, problems)
	}
}
