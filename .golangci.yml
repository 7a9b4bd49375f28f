# Project rules that a linter can check. The others are in docs/house_test.go.
version: "2"
linters:
  default: none
  enable: [forbidigo, gochecknoinits, govet, misspell, revive, staticcheck, unused]
  settings:
    forbidigo:
      forbid:
        - pattern: ^time\.(Sleep|After|AfterFunc|Tick|NewTimer|NewTicker)$
          msg: wait for an event or a condition, with clock.WithDeadline or clock.Until
    misspell: {ignore-rules: [wrok]} # a deliberate typo
    revive:
      rules:
        - name: exported
        - name: package-comments
        - name: file-length-limit
          arguments: [{max: 400}]
    staticcheck: {checks: [all, -QF*, -ST1000, -ST1003, -ST1016, -ST1020, -ST1021, -ST1022]}
  exclusions:
    rules:
      - {linters: [forbidigo], path: ^(harness/clock|dispatcher|examples)/}
      - {linters: [revive], path: _test\.go$}
formatters:
  enable: [gofmt]
issues: {max-issues-per-linter: 0, max-same-issues: 0}
