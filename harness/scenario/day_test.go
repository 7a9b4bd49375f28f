package scenario

import (
	"testing"
	"time"
	_ "time/tzdata"

	"lostreply/harness/scenario/yaml"
)

func TestTheDayOfRunsIsAnOrdinaryTuesdayOnAnyDate(t *testing.T) {
	var zones []*time.Location
	for _, name := range []string{
		"Pacific/Kiritimati", "Pacific/Auckland", "Australia/Sydney", "Asia/Jerusalem", "Africa/Cairo", "Europe/Berlin",
		"America/Santiago", "America/New_York", "Pacific/Pago_Pago",
	} {
		zone, err := time.LoadLocation(name)
		if err != nil {
			t.Fatal(err)
		}
		zones = append(zones, zone)
	}
	for now := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC); now.Year() < 2057; now = now.Add(23 * time.Hour) {
		first := tuesdayAfter(now)
		last := first.Add(49 * time.Hour) // a day after a fault at the end of that day
		if first.Weekday() != time.Tuesday || !first.After(now) || first.Sub(now) > 14*24*time.Hour {
			t.Fatalf("after %v comes %v", now, first)
		}
		for _, zone := range zones {
			_, before := first.In(zone).Zone()
			_, after := last.In(zone).Zone()
			if before != after || first.In(zone).Month() != last.In(zone).Month() || last.In(zone).Day() > 28 {
				t.Fatalf("a run lasts from %v to %v", first.In(zone), last.In(zone))
			}
		}
	}
}

func TestStart(t *testing.T) {
	for _, c := range []struct {
		clock    string
		isSearch bool
		want     string
		hasDay   bool
	}{
		{"{}", false, "0001-01-01T00:00:00Z", false},
		{"{}", true, "2028-06-13T23:50:00Z", true},
		{"{start: 12:00}", true, "2028-06-13T12:00:00Z", true},
		{"{start: 00:00}", false, "2028-06-13T00:00:00Z", true},
		{`{start: "9:30:15"}`, true, "2028-06-13T09:30:15Z", true},
		{"{start: 00:30+02:00}", true, "2028-06-12T22:30:00Z", true},
		{"{start: 2027-03-01T00:05:00Z}", true, "2027-03-01T00:05:00Z", false},
	} {
		s := &Scenario{System: &System{}, Day: time.Date(2028, 6, 13, 0, 0, 0, 0, time.UTC)}
		if c.isSearch {
			s.Faults = &Search{}
		}
		printed := []byte(c.clock)
		for range 2 { // `show --scenario` prints it again
			if problems := yaml.Load("clock.yaml", printed, &s.Clock); len(problems) > 0 {
				t.Fatalf("%s: %v", printed, problems)
			}
			if got := s.ClockOf().Start.Format(time.RFC3339); got != c.want || s.DayOfRuns().IsZero() == c.hasDay {
				t.Errorf("%s starts at %s, on the day %v; want %s", printed, got, s.DayOfRuns(), c.want)
			}
			printed = []byte(yaml.Print(yaml.Encode(s.Clock)))
		}
	}
}
