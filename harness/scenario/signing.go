package scenario

import (
	"encoding/base64"
	"encoding/hex"
	"strings"

	"lostreply/harness/scenario/yaml"
)

// Signing is a scheme for signing webhooks. A file gives the name of a well-known one, or a mapping.
type Signing struct{ SigningRules }

// SigningRules says what a signature covers, how it is computed, and where it goes.
type SigningRules struct {
	At        yaml.Position    `key:"-"`
	Text      string           `key:"text" doc:"Template of the signed text, such as ${now.unix}:${body}. Default: ${body}."`
	Algorithm string           `key:"algorithm" enum:"hmac-sha256,hmac-sha1,hmac-sha512,rsa-sha256" doc:"Default: hmac-sha256."`
	Key       string           `key:"key" enum:"text,base64,hex" doc:"How the secret encodes the key. With base64, a prefix such as whsec_ is dropped. Default: text."`
	Encoding  string           `key:"encoding" enum:"hex,base64" doc:"How the signature is written. Default: hex."`
	Headers   yaml.Map[string] `key:"headers" doc:"Templates of the headers, such as {X-Signature: \"${signature}\"}."`
	// Separator joins the signatures if several variables match the secret. If it is empty, only the first one signs. Only the
	// well-known schemes set it.
	Separator string
}

// KeyOf returns the HMAC key that a secret encodes.
func (r *SigningRules) KeyOf(secret string) ([]byte, error) {
	switch r.Key {
	case "base64":
		return base64.RawStdEncoding.DecodeString(strings.TrimRight(secret[strings.LastIndex(secret, "_")+1:], "="))
	case "hex":
		return hex.DecodeString(secret)
	}
	return []byte(secret), nil
}

var schemeNames = []string{"github", "standard", "stripe", "svix"}

// Scheme returns a well-known signing scheme, or false if there is none of this name. The sources are:
//
//	github    https://docs.github.com/en/webhooks/using-webhooks/validating-webhook-deliveries
//	standard  https://github.com/standard-webhooks/standard-webhooks/blob/main/spec/standard-webhooks.md
//	stripe    https://docs.stripe.com/webhooks#verify-manually
//	svix      https://docs.svix.com/receiving/verifying-payloads/how-manual
func Scheme(name string) (rules SigningRules, exists bool) {
	switch name {
	case "github":
		yaml.Set(&rules.Headers, "X-Hub-Signature-256", "sha256=${signature}")
	case "stripe":
		rules = SigningRules{Text: "${now.unix}.${body}", Separator: ",v1="}
		yaml.Set(&rules.Headers, "Stripe-Signature", "t=${now.unix},v1=${signature}")
	case "standard", "svix":
		prefix := map[string]string{"standard": "Webhook-", "svix": "Svix-"}[name]
		rules = SigningRules{Text: "${event.id}.${now.unix}.${body}", Key: "base64", Encoding: "base64"}
		rules.Separator = " v1,"
		yaml.Set(&rules.Headers, prefix+"Id", "${event.id}")
		yaml.Set(&rules.Headers, prefix+"Timestamp", "${now.unix}")
		yaml.Set(&rules.Headers, prefix+"Signature", "v1,${signature}")
	}
	return rules, len(rules.Headers.Entries) > 0
}

// DecodeStrict decodes the name of a scheme, or a mapping.
func (s *Signing) DecodeStrict(dec *yaml.Context, node *yaml.Node) {
	if node.Kind != yaml.ScalarNode {
		dec.Decode(node, &s.SigningRules)
		return
	}
	var exists bool
	if s.SigningRules, exists = Scheme(node.Value); !exists {
		dec.Problem(node, "%s; or a mapping with text and headers", yaml.Unknown("scheme", node.Value, schemeNames))
	}
	s.At = dec.PositionOf(node)
}

// StrictSchema returns the JSON Schema for a name or a mapping.
func (Signing) StrictSchema(g *yaml.Generator) map[string]any {
	return map[string]any{"oneOf": []any{
		map[string]any{"type": "string", "enum": schemeNames}, g.SchemaOf(SigningRules{}),
	}}
}
