package check

import (
	"fmt"
	"strings"
)

// CompareStatus checks the HTTP status with which a worker replied to a request, such as POST /webhooks. The expected
// status 0 stands for any 2xx. The actual status 0 means that no reply came.
func CompareStatus(worker, request string, expected, actual int, body string) Line {
	expectedText, actualText := fmt.Sprint(expected), fmt.Sprint(actual)
	if expected == 0 {
		expectedText = "2xx"
	}
	if actual == 0 {
		actualText = "no reply"
	}
	passed := actual != 0 && actual == expected || expected == 0 && actual/100 == 2
	line := newLine(joinTitle(worker, request), passed, expectedText, actualText)
	if !passed && actual != 0 {
		line.Difference = []string{"replied: " + Shorten(Text(body))}
	}
	return line
}

// CompareReply checks whether the body of a worker's reply contains a text as whole words.
func CompareReply(worker, text, body string) Line {
	title := joinTitle(worker, "replies")
	if strings.TrimSpace(text) == "" {
		return inconclusiveLine(title, Text(text), "", "an empty string matches every reply")
	}
	line := newLine(title, containsWords(body, text), Text(text), Text(strings.TrimSpace(body)))
	line.AboutOutput, line.Difference = true, nil
	return line
}
