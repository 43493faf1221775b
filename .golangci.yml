# golangci-lint v2; `make lint` runs it by version, on the lines that are new since 0.1.0, and lll since 0.2.0.
version: "2"

linters:
  default: none
  enable:
    - bodyclose
    - depguard
    - errcheck
    - errorlint
    - exhaustive
    - gocognit
    - govet
    - ineffassign
    - lll
    - misspell
    - nilerr
    - staticcheck
    - unconvert
    - unparam
    - unused
  settings:
    exhaustive:
      default-signifies-exhaustive: true
    gocognit:
      min-complexity: 30
    lll:
      line-length: 120 # a tab counts as one column
    errcheck:
      exclude-functions:
        # Writing to a terminal or a closed pipe: there is nobody left to tell.
        - fmt.Fprint
        - fmt.Fprintf
        - fmt.Fprintln
        - (net.Conn).SetDeadline
        - (net.Conn).SetReadDeadline
    staticcheck:
      # QF are matters of taste, ST1020–ST1022 want comments in one shape.
      checks: [all, -QF*, -ST1000, -ST1003, -ST1016, -ST1020, -ST1021, -ST1022]
    depguard:
      rules:
        # Mirrors cmd/internal/arch, which is what decides; here it shows in the editor.
        pure:
          list-mode: strict
          files:
            - "**/{coordinator,regional}/core/**"
            - "**/coordinator/{quota,rules}/*.go"
            - "**/coordinator/{quota/usage,rules/internal,rules/lint}/**"
            - "**/regional/{bucket,enforce}/**"
            - "!**/coordinator/core/fsm/**" # an adapter
            - "!$test"
          allow:
            - $gostd
            - go.yaml.in/yaml/v3
            - golang.org/x/text
            - github.com/cespare/xxhash/v2
            - github.com/hashicorp/golang-lru/v2/simplelru
            - github.com/quorate/quorate/coordinator/core
            - github.com/quorate/quorate/coordinator/quota
            - github.com/quorate/quorate/coordinator/rules
            - github.com/quorate/quorate/coordinator/text/shell
            - github.com/quorate/quorate/regional/bucket
            - github.com/quorate/quorate/regional/core
            - github.com/quorate/quorate/regional/enforce
          deny:
            - {pkg: "net", desc: a pure package has no socket}
            - {pkg: "os", desc: a pure package does not see the process}
            - {pkg: "log", desc: a pure package returns events and the caller logs}
            - {pkg: "crypto/rand", desc: randomness is passed in}
            - {pkg: "math/rand$", desc: randomness is passed in}
            - {pkg: "runtime", desc: a pure package does not see the process}
            - {pkg: "syscall", desc: a pure package does not see the process}
            - {pkg: "unsafe", desc: a pure package is plain Go}
        coordinator:
          list-mode: lax
          files: ["**/coordinator/**/*.go", "!$test"]
          deny:
            - {pkg: github.com/quorate/quorate/regional, desc: the coordinator does not know the agent}
            - {pkg: github.com/quorate/quorate/sim, desc: production code does not import the simulator}
            - {pkg: github.com/redis/go-redis, desc: the coordinator links no Redis client}
        regional:
          list-mode: lax
          files: ["**/regional/**/*.go", "!$test"]
          deny:
            - {pkg: github.com/hashicorp/raft, desc: the agent links no Raft}
            - {pkg: go.etcd.io/bbolt, desc: the agent links no Raft}
            - {pkg: github.com/quorate/quorate/sim, desc: production code does not import the simulator}
  exclusions:
    presets: [std-error-handling] # Close and Flush on the way out
    rules:
      - path: _test\.go
        linters: [bodyclose, errcheck, errorlint]
      # An expected output, or the code that a mutant plants, is easier to find in one piece.
      - path: _test\.go|^sim/mutants/
        source: '"[^"]{80,}"|`[^`]{80,}`'
        linters: [lll]
      # A struct tag cannot be broken.
      - source: '`\w+:".*"`$'
        linters: [lll]

issues:
  max-issues-per-linter: 0
  max-same-issues: 0

formatters:
  enable: [gofmt]
