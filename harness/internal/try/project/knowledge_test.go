package project

import (
	"slices"
	"strings"
	"testing"

	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

func TestKnowledgeComesFromServiceFiles(t *testing.T) {
	t.Parallel()
	const file = `
calls:
  link: {post: /links, does: offer}
  hold: {post: /holds, does: authorize, key: Request-Id}
  pay: {post: /search, does: charge}
  void: {post: /voids, does: cancel}
  refund: {post: /refunds, does: refund, undoes: pay}
  release: {post: /releases, does: cancel, undoes: hold}
  mail: {post: /mails, does: send}
  payout: {post: /payouts}
  guessed: {post: /_search, key: any}
roles: {mail: at-most-once}
`
	service, system := scenario.Service{IsDescribed: true}, &scenario.System{}
	if problems := yaml.Load("p.yaml", []byte(file), &service); len(problems) > 0 {
		t.Fatal(problems)
	}
	yaml.Set(&system.Services, "p", service)
	k := new(System).knowledgeOf(system)
	for name, c := range map[string]struct {
		got  []string
		want string
	}{
		"charging":       {k.Charging, "p.hold p.pay"},
		"reserving":      {k.Reserving, "p.hold"},
		"cancelled":      {k.Undoes["p.void"], "p.link p.hold"},
		"refunded":       {k.Undoes["p.refund"], "p.pay"},
		"named":          {k.Undoes["p.release"], "p.hold"},
		"may read":       {k.MayRead, "p.guessed"},
		"may be resent":  {k.Keyless, "p.mail"}, // never a payment, although it has no key either
		"may be keyless": {k.MayBeKeyless, "p.payout p.guessed"},
		"unknown keys":   {k.UnknownKeys, "p.guessed"},
		"key":            {[]string{k.KeyNames["p.hold"]}, "Request-Id"},
		"offer's role":   {[]string{string(k.Of("", "p.link"))}, "at-least-once"},
		"declared role":  {[]string{string(k.Of("", "p.mail"))}, "at-most-once"},
	} {
		if !slices.Equal(c.got, strings.Fields(c.want)) {
			t.Errorf("%s: got %v, want %s", name, c.got, c.want)
		}
	}
}
