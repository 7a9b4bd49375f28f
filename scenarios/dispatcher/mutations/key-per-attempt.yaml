mutation: key-per-attempt
system: dispatcher
title: each attempt has a new key, so channels can't detect repeats
edit:
  package: ./dispatcher
  function: idempotencyKey
  code:
    old: return "ntf-" + ref(claim)
    new: return fmt.Sprintf("ntf-%s-%d", ref(claim), claim.Attempt)
fails:
  - {scenario: T1, check: push key}
  - {scenario: T1, check: push effects}
  - {scenario: P1, check: push effects}
also: [NC3, P3]
