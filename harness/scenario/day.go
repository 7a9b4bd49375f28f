package scenario

import (
	"fmt"
	"os"
	"sync"
	"time"

	"lostreply/harness/realtime"
)

// TodayVariable names the environment variable that replaces today's date, to repeat the runs of another day.
const TodayVariable = "LOSTREPLY_TODAY"

// today is the same for all runs of a command, also of one that lasts beyond midnight.
var today = sync.OnceValues(func() (time.Time, error) {
	text := os.Getenv(TodayVariable)
	if text == "" {
		return realtime.Now().UTC(), nil
	}
	day, err := time.Parse(time.DateOnly, text)
	if err != nil || day.Before(firstDate) || day.After(lastDate) {
		return time.Time{}, fmt.Errorf("%s=%s: expected a date such as 2028-06-14, between the years %d and %d",
			TodayVariable, text, firstDate.Year(), lastDate.Year())
	}
	return day, nil
})

// CheckToday returns an error if the environment has a wrong date for today.
func CheckToday() error {
	_, err := today()
	return err
}

func comingTuesday() time.Time {
	day, _ := today() // see CheckToday
	return tuesdayAfter(day)
}

// tuesdayAfter returns the first Tuesday after a day that lies between the 2nd and the 25th of its month.
//
// It is in the future, so that today's certificates and tokens are valid, and at most two weeks ahead, so that they
// still are. In any time zone, a run from that day ends within the same month, and by the 28th, which the next month
// has too. It meets no weekend, and no change to or from summer time, which countries make around a weekend.
func tuesdayAfter(today time.Time) time.Time {
	day := today.Truncate(24 * time.Hour)
	for {
		day = day.AddDate(0, 0, 1)
		if day.Weekday() == time.Tuesday && 2 <= day.Day() && day.Day() <= 25 {
			return day
		}
	}
}
