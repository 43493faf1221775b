package main

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/coordinator/quota"
)

const twoUsersAndAnOutage = `rules: |
  domain: shop
  descriptors:
    - {key: user, rate_limit: {unit: month, requests_per_unit: 1000, quota: {algorithm: fixed_window}}}
keys:
  - {domain: shop, descriptor: {user: ann}}
  - {domain: shop, descriptor: {user: anna}}
regions: [eu]
load: [{steady: 2}]
events: [{at: 4s, do: outage, region: eu}, {at: 7s, do: back, region: eu}]
duration: 14s
`

func TestATraceFollowsOneKeyBetweenTwoTimes(t *testing.T) {
	file := write(t, "outage.yaml", twoUsersAndAnOutage)
	code, stdout, stderr := run(t.Context(), "run", file,
		"--about", "user=ann", "--from", "2s", "--until", "12s", "-o", "json")
	var have result
	if err := json.Unmarshal([]byte(stdout), &have); err != nil || code != cli.OK {
		t.Fatalf("have code %d, %v, %s", code, err, stderr)
	}
	var text strings.Builder
	for _, line := range have.Trace {
		if line.AtUS < 2*quota.Second || line.AtUS > 12*quota.Second || strings.Contains(line.Text, "anna") {
			t.Errorf("the trace has %+v", line)
		}
		text.WriteString(line.Text + "\n")
	}
	for _, want := range []string{
		"admits the check from", "the store charges 1 of shop|user=ann", "outage eu", "the fallback charges 1 of",
		" flushes ", " reports ", "has booked", "hears of",
	} {
		if !strings.Contains(text.String(), want) {
			t.Errorf("the trace lacks %q", want)
		}
	}
}

func TestWrongTraceFlagsAreExplained(t *testing.T) {
	file := write(t, "outage.yaml", twoUsersAndAnOutage)
	for want, flags := range map[string][]string{
		`no key contains "user=bob"`:     {"--about", "user=bob"},
		"--until 1s is before --from 2s": {"--from", "2s", "--until", "1s"},
	} {
		code, _, stderr := run(t.Context(), append([]string{"run", file}, flags...)...)
		if code != cli.Usage || !strings.Contains(stderr, want) {
			t.Errorf("%v: have code %d, %s", flags, code, stderr)
		}
	}
}

func TestAViolationPrintsACommandThatTracesIt(t *testing.T) {
	file := write(t, "hurried.yaml", `limit: {rate: 100, unit: minute}
regions: [eu, us]
load: [{region: us, burst: {requests: 90, at: 3s, for: 100ms}}]
events: [{at: 1s, do: cut, region: us}]
duration: 5s
wrong_denials: 0
`)
	code, _, stderr := run(t.Context(), "run", file)
	command := regexp.MustCompile(`Trace it with: quorate-sim (.*)`).FindStringSubmatch(stderr)
	if code != cli.No || command == nil {
		t.Fatalf("have code %d, %s", code, stderr)
	}
	_, traced, _ := run(t.Context(), strings.Fields(strings.ReplaceAll(command[1], "'", ""))...)
	if !strings.Contains(traced, "5.000000s  Denials is broken") {
		t.Errorf("%s prints %s", command[1], traced)
	}
}
