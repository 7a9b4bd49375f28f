package render

import (
	"net/http"
	"strings"
	"testing"

	"lostreply/harness/history"
	"lostreply/harness/internal/try/diagnose"
	"lostreply/harness/scenario"
)

func callTo(server string) *history.Operation {
	return &history.Operation{Kind: history.ServiceCall, Server: server, Call: &history.Call{Status: http.StatusOK}}
}

func writeTo(table string) *history.Operation {
	return &history.Operation{Kind: history.Query, Writes: []string{table}}
}

func TestAWhyMentionsOnlyWhatItsStoryShows(t *testing.T) {
	t.Parallel()
	lines := []string{"worker  reads wallets", "worker  charges 49.00 EUR at Stripe"}
	wallets, gifts := writeTo("wallets"), writeTo("gifts")
	for _, c := range []struct {
		diagnosis diagnose.Diagnosis
		want      bool
	}{
		{diagnose.Diagnosis{Mistake: "assumed-order"}, true},
		{diagnose.Diagnosis{Mistake: "swallowed-error", Subject: callTo("Stripe")}, true},
		{diagnose.Diagnosis{Mistake: "swallowed-error", Subject: callTo("Twilio")}, false},
		{diagnose.Diagnosis{Mistake: "swallowed-error", Subject: callTo(scenario.MailServer)}, true},
		{diagnose.Diagnosis{Mistake: "lost-update", Column: "wallets.cents"}, true},
		{diagnose.Diagnosis{Mistake: "lost-update", Column: "gifts.cents"}, false},
		{diagnose.Diagnosis{Mistake: "publish-before-commit", Subject: wallets, Other: gifts}, false},
		{diagnose.Diagnosis{Mistake: "split-transaction", Subject: wallets, Missing: gifts}, true}, // never written
	} {
		why, mentions := Why(c.diagnosis, "order")
		if got := showsAll(lines, mentions); got != c.want {
			t.Errorf("%q fits the story: %t, want %t", why, got, c.want)
		}
	}
}

func TestFix(t *testing.T) {
	t.Parallel()
	wallets := writeTo("wallets")
	for want, d := range map[string]diagnose.Diagnosis{
		"still owns the order":    {Mistake: "expired-lease"},
		"key in Request-Id":       {Mistake: "no-idempotency-key", KeyName: "Request-Id"},
		"with the write to gifts": {Mistake: "split-transaction", Subject: wallets, Missing: writeTo("gifts")},
		"with the next step":      {Mistake: "split-transaction", Subject: wallets, Missing: wallets},
	} {
		if got := Fix(d, "order"); !strings.Contains(got, want) {
			t.Errorf("got %q, want it to contain %q", got, want)
		}
	}
	if got := Fix(diagnose.Diagnosis{}, "order"); got != "" {
		t.Errorf("without a diagnosis: got %q", got)
	}
}
