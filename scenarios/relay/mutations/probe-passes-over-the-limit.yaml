mutation: probe-passes-over-the-limit
system: relay
title: the probe doesn't check the limit on unacked items
edit:
  package: ./examples/systems/relay/cmd/probe
  function: (*seen).countRecords
  code:
    old: 's.unacked[tenant] > terms.unackedLimit'
    new: 's.unacked[tenant] > terms.unackedLimit+s.unacked[tenant]'
fails:
  - {scenario: CHANGED-limit, check: probe prints}
