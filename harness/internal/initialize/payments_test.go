package initialize

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"lostreply/harness/history"
	"lostreply/harness/internal/historytest"
	"lostreply/harness/internal/initialize/draft"
	"lostreply/harness/internal/initialize/project"
)

func TestAnEndpointWithTheWrongSenders(t *testing.T) {
	for _, row := range []struct{ address, rejected, want string }{
		{address: "localhost:1/hooks", want: "Resend's webhooks (--webhook resend=ADDRESS"},
		{address: "localhost:1/hooks/resend"},
		{address: "localhost:1/hooks/stripe"},
		{address: "resend=localhost:1/hooks"},
		{address: "localhost:1/hooks", rejected: "PayPal", want: "--webhook SERVICE=ADDRESS"},
	} {
		b := historytest.New()
		b.Start("worker").Call("resend.mail", "", nil)
		h := b.History()
		if row.rejected != "" {
			h.Operations = append(h.Operations, &history.Operation{
				WorkerID: history.WorkerID{Worker: row.rejected}, To: "worker", Status: 400,
				Webhook: &history.Webhook{},
			})
		}
		got := paymentAdvice(t, t.TempDir(), h, row.address)
		if !strings.Contains(got, row.want) || row.want == "" && got != "" {
			t.Errorf("%+v: got %q", row, got)
		}
	}
}

// checkAcme is paymentAdvice with the user's own provider.
func checkAcme(t *testing.T, h history.History, webhooks ...string) string {
	t.Helper()
	const service = `{name: Acme, host: api.acme.example, unit: minor, webhooks: {sign: github, secret: ACME_SECRET},
  calls: {refund: {post: /refunds, does: refund, amount: sum.value}}}`
	dir := t.TempDir()
	file := filepath.Join(dir, serviceFile("acme"))
	if err := os.Mkdir(filepath.Dir(file), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(service), 0o644); err != nil {
		t.Fatal(err)
	}
	return paymentAdvice(t, dir, h, webhooks...)
}

// paymentAdvice returns the error and the notes for the run of a job.
func paymentAdvice(t *testing.T, dir string, h history.History, webhooks ...string) string {
	t.Helper()
	s := newSession(t, dir, project.Flags{Webhooks: webhooks})
	if err := s.checkPayments(draft.Job{Name: "pay", Run: h}); err != nil {
		s.result.Notes = append(s.result.Notes, err.Error())
	}
	return strings.Join(s.result.Notes, "; ")
}

func TestAdviceAboutWebhooks(t *testing.T) {
	const secret = "dummy-4f9a77c2e1b0"
	for _, row := range []struct {
		status                 int // 0 if no webhook is sent
		secret, want, unwanted string
	}{
		{500, secret, `{"order":7,`, secret},
		{500, secret, "services/acme.yaml. A field is omitted", "--webhook"},
		{500, "", "No variable matches ACME_SECRET", "X-Header"},
		{401, "", "No variable matches ACME_SECRET", "is signed with"},
		{401, secret, "is signed with", "No variable"},
		{200, secret, "webhooks: payment.success (status 200)", "--webhook"},
		{0, secret, "no webhook after the payment", "--webhook"},
	} {
		t.Setenv("ACME_SECRET", row.secret)
		h := history.History{Operations: []*history.Operation{
			{ID: 1, To: "acme", Call: &history.Call{ByBuyer: true, Accepted: true}},
		}}
		if row.status != 0 {
			h.Operations = append(h.Operations, &history.Operation{
				ID: 2, WorkerID: history.WorkerID{Worker: "Acme"}, To: "worker", Status: row.status,
				Webhook: &history.Webhook{Type: "payment.success"},
				Request: history.Message{Text: "POST /\nX-Header: 1\n\n" + `{"order":7,"note":"` + row.secret + `"}`},
			})
		}
		got := checkAcme(t, h, "acme=localhost:1/hooks")
		if !strings.Contains(got, row.want) || strings.Contains(got, row.unwanted) {
			t.Errorf("%+v: got %q", row, got)
		}
	}
}

func TestAnAmountFieldThatNoRequestHas(t *testing.T) {
	const right, wrong = `{"sum":{"value":5}}`, `{"sum":{"cents":5}}`
	for bodies, isReported := range map[string]bool{wrong: true, right: false, right + " " + wrong: false, "": false} {
		var h history.History
		for body := range strings.SplitSeq(bodies, " ") {
			call := &history.Call{Name: "refund", Body: body}
			_ = json.Unmarshal([]byte(body), &call.Fields) // an empty body has none
			h.Operations = append(h.Operations, &history.Operation{To: "acme", Call: call})
		}
		if got := checkAcme(t, h); strings.Contains(got, "lack the field sum.value") != isReported {
			t.Errorf("%s: got %q", bodies, got)
		}
	}
}
