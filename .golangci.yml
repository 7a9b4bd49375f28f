# Project rules that a linter can check. The others are in harness/selftest/docs/house_test.go.
version: "2"
run: {build-tags: [long, release, tutorial]}
linters:
  default: none
  enable: [depguard, forbidigo, funlen, gochecknoinits, gocognit, gocyclo, govet, lll, misspell, nestif, nolintlint,
           revive, staticcheck, unused]
  settings:
    depguard: # Imports go down the layers. Within a layer, Go's ban on cycles keeps the order.
      rules:
        tested-programs:
          files: ["${config-path}/{dispatcher,examples}/**"]
          deny: [pkg: lostreply/harness, pkg: lostreply/fakes]
        lostreply: # knows a tested program only by its system.yaml
          files: ["${config-path}/{cmd,fakes,harness}/**"]
          deny: [pkg: lostreply/dispatcher, pkg: lostreply/examples]
        one-kind-of-store: # other code knows the interface, and the list in harness/internal/store/all
          files: ["${config-path}/{cmd,fakes,harness}/**", "!${config-path}/harness/{internal/store,postgrestest}/**"]
          list-mode: lax
          allow: [lostreply/harness/internal/store/all]
          deny: [pkg: lostreply/harness/internal/store/]
        below-the-runner:
          files: ["${config-path}/harness/*/**", "!${config-path}/harness/{cli,selftest,internal/{initialize,search,runner,doctor}}/**"]
          deny: [pkg: lostreply/harness$, pkg: lostreply/harness/internal/runner, pkg: lostreply/harness/internal/initialize,
                 pkg: lostreply/harness/internal/search, pkg: lostreply/fakes]
        below-the-search:
          files: ["${config-path}/harness/internal/runner/**"]
          deny: [pkg: lostreply/harness/internal/search]
        below-init: # A search knows nothing of how its scenario was written.
          files: ["${config-path}/{fakes,harness/*}/**", "!${config-path}/harness/{cli,selftest,internal/initialize}/**"]
          deny: [pkg: lostreply/harness/internal/initialize, pkg: lostreply/harness/cli]
        below-the-servers:
          files: ["${config-path}/harness/internal/{sandbox,cache,report}/**"]
          deny: [pkg: lostreply/harness/internal/store, pkg: lostreply/harness/internal/proxy, pkg: lostreply/harness/internal/variant]
        starts-no-process:
          files: ["${config-path}/harness/{realtime,network,check,scenario,history,fault,internal/report}/**"]
          list-mode: lax
          allow: [lostreply/harness/internal/sandbox/secret] # it imports nothing
          deny: [pkg: lostreply/harness/internal/sandbox, pkg: lostreply/harness/internal/cache,
                 pkg: lostreply/harness/internal/store, pkg: lostreply/harness/internal/proxy, pkg: lostreply/harness/internal/variant]
        the-history:
          files: ["${config-path}/harness/{history,fault}/**"]
          deny: [pkg: lostreply/harness/internal/report, pkg: lostreply/harness/check, pkg: lostreply/harness/scenario]
    forbidigo:
      forbid:
        - pattern: ^time\.(Sleep|After|AfterFunc|Tick|NewTimer|NewTicker)$
          msg: wait for an event or a condition, with realtime.WithDeadline or realtime.Until
        - pattern: ^t\.Skip(f|Now)?$
          msg: call testinput.Skip, which fails in .ci/run, or give a slow test the build tag long
    # These four keep functions plain. They hold for all code: split a function that grows beyond them.
    funlen: {lines: 100, statements: 60}
    gocognit: {min-complexity: 30}
    gocyclo: {min-complexity: 30}
    nestif: {min-complexity: 6}
    lll: {line-length: 130, tab-width: 4} # the aim is 120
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
      - {linters: [forbidigo], path: ^harness/(gotest|internal/testinput/testinput)\.go$}
      - {linters: [lll], source: '"[^"]{40,}"|`|https?://'} # a message that is split can't be searched for
      - {linters: [lll], path: _test\.go$, source: '["{]'} # a row of a table stays on one line
      - {linters: [depguard, funlen, revive], path: _test\.go$} # a table of cases may be long
formatters:
  enable: [gofmt] # .ci/lint fmt runs it
issues: {max-issues-per-linter: 0, max-same-issues: 0}
