mutation: probe-passes-over-the-limit
system: relay
title: the probe does not hold the unacked items of a tenant against its limit
edit:
  package: ./examples/relay/cmd/probe
  function: (*seen).countRecords
  code:
    old: 's.unacked[tenant] > terms.unackedLimit'
    new: 's.unacked[tenant] > terms.unackedLimit+s.unacked[tenant]'
fails:
  - {scenario: CHANGED-limit, check: probe prints}
