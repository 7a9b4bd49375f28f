# Project rules that a linter can check. The others are in docs/house_test.go.
version: "2"
linters:
  default: none
  enable: [depguard, forbidigo, funlen, gochecknoinits, gocognit, gocyclo, govet, misspell, nestif, nolintlint, revive,
           staticcheck, unused]
  settings:
    depguard: # Imports go down the layers. Within a layer, Go's ban on cycles keeps the order.
      rules:
        tested-programs:
          files: ["${config-path}/{dispatcher,examples}/**"]
          deny: [pkg: lostreply/harness, pkg: lostreply/fakes]
        lostreply: # knows a tested program only by its system.yaml
          files: ["${config-path}/{cmd,fakes,harness}/**"]
          deny: [pkg: lostreply/dispatcher, pkg: lostreply/examples]
        one-kind-of-store: # other code knows the interface, and the list in harness/store/all
          files: ["${config-path}/{cmd,fakes,harness}/**", "!${config-path}/harness/store/**"]
          list-mode: lax
          allow: [lostreply/harness/store/all]
          deny: [pkg: lostreply/harness/store/]
        below-a-run:
          files: ["${config-path}/{fakes,harness/*}/**", "!${config-path}/harness/{try,runner,doctor,step,fixture,prepare,route,selftest}/**"]
          deny: [pkg: lostreply/harness$, pkg: lostreply/harness/runner, pkg: lostreply/harness/try, pkg: lostreply/harness/step,
                 pkg: lostreply/harness/fixture, pkg: lostreply/harness/prepare, pkg: lostreply/harness/route,
                 pkg: lostreply/fakes$]
        apart-from-the-fakes:
          files: ["${config-path}/harness/*/**", "!${config-path}/harness/{try,runner,doctor,step,fixture,prepare,route,selftest}/**"]
          deny: [pkg: lostreply/fakes]
        below-the-fixture:
          files: ["${config-path}/harness/{prepare,route}/**"]
          deny: [pkg: lostreply/harness$, pkg: lostreply/harness/runner, pkg: lostreply/harness/try, pkg: lostreply/harness/step, pkg: lostreply/harness/fixture]
        below-the-servers:
          files: ["${config-path}/{fakes,harness/{sandbox,cache,realtime,report,check,scenario,history,fault}}/**"]
          deny: [pkg: lostreply/harness/store, pkg: lostreply/harness/proxy, pkg: lostreply/harness/variant]
        below-the-sandbox:
          files: ["${config-path}/harness/{realtime,report,check,scenario,history,fault}/**"]
          list-mode: lax
          allow: [lostreply/harness/sandbox/secret] # it imports nothing
          deny: [pkg: lostreply/harness/sandbox, pkg: lostreply/harness/cache]
        the-core: # a reader must be able to check it alone
          files: ["${config-path}/harness/judge/core/**"]
          allow: [$gostd, lostreply/harness/history]
        the-record:
          files: ["${config-path}/harness/{history,fault}/**"]
          deny: [pkg: lostreply/harness/report, pkg: lostreply/harness/check, pkg: lostreply/harness/scenario]
    forbidigo:
      forbid:
        - pattern: ^time\.(Sleep|After|AfterFunc|Tick|NewTimer|NewTicker)$
          msg: wait for an event or a condition, with realtime.WithDeadline or realtime.Until
    # These four keep functions plain. They hold for all code: split a function that grows beyond them.
    funlen: {lines: 100, statements: 60}
    gocognit: {min-complexity: 30}
    gocyclo: {min-complexity: 30}
    nestif: {min-complexity: 6}
    nolintlint: {require-explanation: true, require-specific: true}
    misspell: {ignore-rules: [wrok]} # a deliberate typo
    revive:
      rules:
        - name: exported
        - name: package-comments
        - name: file-length-limit
          arguments: [{max: 1000}]
    staticcheck: {checks: [all, -QF*, -ST1000, -ST1003, -ST1016, -ST1020, -ST1021, -ST1022]}
  exclusions:
    rules:
      - {linters: [forbidigo], path: ^(harness/realtime|harness/selftest/generated/shop|dispatcher|examples)/}
      - {linters: [depguard, funlen, revive], path: _test\.go$} # a table of cases may be long
formatters:
  enable: [gofmt, golines] # .ci/lint fmt runs them
  settings:
    golines: {max-len: 120, tab-len: 4, reformat-tags: false}
issues: {max-issues-per-linter: 0, max-same-issues: 0}
