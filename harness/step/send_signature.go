package step

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"net/http"
	"strings"
	"time"
)

// Signature signs a request, as the sender of a webhook does. It has one scheme, with the secret that the worker also
// has. The schemes are documented here:
//
//	stripe    https://docs.stripe.com/webhooks#verify-manually
//	github    https://docs.github.com/en/webhooks/using-webhooks/validating-webhook-deliveries
//	standard  https://github.com/standard-webhooks/standard-webhooks/blob/main/spec/standard-webhooks.md
type Signature struct {
	Stripe   string `key:"stripe" one:"scheme" min:"1" doc:"Stripe's secret, with its whsec_."`
	GitHub   string `key:"github" one:"scheme" min:"1" doc:"GitHub's secret."`
	Standard string `key:"standard" one:"scheme" pattern:"^(whsec_)?[A-Za-z0-9+/]+=*$" doc:"The secret for Standard Webhooks, in base64. The same body gets the same webhook-id, unless headers has one."`
}

// sign adds the headers with the signature of a body that is sent at the given time.
func (s *Signature) sign(header http.Header, body string, at time.Time) {
	seconds := fmt.Sprint(at.Unix())
	switch {
	case s.Stripe != "":
		header.Set("Stripe-Signature", "t="+seconds+",v1="+hex.EncodeToString(mac([]byte(s.Stripe), seconds+"."+body)))
	case s.GitHub != "":
		header.Set("X-Hub-Signature-256", "sha256="+hex.EncodeToString(mac([]byte(s.GitHub), body)))
	case s.Standard != "":
		if header.Get("Webhook-Id") == "" {
			header.Set("Webhook-Id", fmt.Sprintf("msg_%x", sha256.Sum256([]byte(body))))
		}
		header.Set("Webhook-Timestamp", seconds)
		secret, _ := base64.StdEncoding.DecodeString(strings.TrimPrefix(s.Standard, "whsec_")) // Plan has checked it
		signed := mac(secret, header.Get("Webhook-Id")+"."+seconds+"."+body)
		header.Set("Webhook-Signature", "v1,"+base64.StdEncoding.EncodeToString(signed))
	}
}

func mac(secret []byte, text string) []byte {
	sum := hmac.New(sha256.New, secret)
	sum.Write([]byte(text))
	return sum.Sum(nil)
}
