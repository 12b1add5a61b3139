# make lint runs these linters. test/repo/lint has the rules that only weft has.
version: "2"
run:
  allow-parallel-runners: true
linters:
  default: none
  enable: [forbidigo, gochecknoinits, godox, govet, revive, staticcheck, unused]
  settings:
    forbidigo:
      analyze-types: true
      forbid:
        - pattern: ^time\.Sleep$
          msg: wait for the event
        - pattern: ^testing\.(Short|\w+\.Skip(f|Now)?)$
          msg: call testenv.Need, which skips only under go test -short
    godox:
      keywords: [TODO, FIXME, XXX]
    govet:
      disable: [inline] # it belongs to go fix, not to go vet
    revive:
      rules:
        - name: exported
          arguments: [disableStutteringCheck]
    staticcheck:
      checks: [all, -QF*, -SA9003, -ST1000, -ST1003, -ST1016, -ST1020, -ST1021, -ST1022, -ST1023] # the default of staticcheck itself
  exclusions:
    rules:
      - path: internal/support/testenv/need\.go
        linters: [forbidigo]
      # Hive writes this encoding, and old readers know no other.
      - text: format\.PlainDictionary is deprecated
        linters: [staticcheck]
      # One comment may explain several names.
      - text: should be of the form|should have its own declaration
        linters: [revive]
formatters:
  enable: [gofmt]
issues:
  max-issues-per-linter: 0
  max-same-issues: 0
