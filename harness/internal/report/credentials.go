package report

import (
	"regexp"
	"strings"

	"lostreply/harness/internal/report/trace"
)

// Pages are uploaded as CI artifacts. The values of variables are concealed by name, but a key that a program reads
// from a configuration file is known only by its format, or by the header that carries it.

// keyFormats matches well-known API key formats. The capture group is the prefix that identifies the kind of key.
var keyFormats = regexp.MustCompile(`\b(` + strings.Join([]string{
	`[sr]k_(?:live|test)_`, `whsec_`, // Stripe
	`gh[pousr]_`, `github_pat_`, `glpat-`, // GitHub, GitLab
	`xox[abeprs]-`, `SG\.`, // Slack, SendGrid
	`A[KS]IA`, `AIza`, // AWS, Google
	`sk-`, `sb_secret_`, // OpenAI and Anthropic, Supabase
	`eyJ`, // a JSON Web Token
}, "|") + `)[\w.-]{12,}`)

// headerLine matches a line of a request or a response, in escaped HTML.
var headerLine = regexp.MustCompile(`(?m)^[A-Z][\w-]*: [^<\n]*`)

// maskCredentials hides credential headers and well-known key formats in a rendered page, or in a text that the page
// will have in another form.
func maskCredentials(page string) string {
	return keyFormats.ReplaceAllString(headerLine.ReplaceAllStringFunc(page, trace.MaskHeader), "${1}…")
}
