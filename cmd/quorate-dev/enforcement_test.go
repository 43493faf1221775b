package main

import (
	"encoding/json"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"
	"time"
)

const allKinds = `domain: shop
descriptors:
  - key: server
    rate_limit: {unit: hour, requests_per_unit: 10, quota: {enforcement: per_region}}
  - key: address
    rate_limit: {unit: hour, requests_per_unit: 10, quota: {enforcement: local_first}}
  - key: user
    rate_limit: {unit: minute, requests_per_unit: 5}
  - key: masked_remote_address
    rate_limit: {unit: hour, requests_per_unit: 10, quota: {enforcement: local_first}}
  - {key: masked_remote_address, value: 198.51.100.9, dialect: envoyproxy, rate_limit: {unlimited: true}}
`

func TestQuoratectlKnowsEachEnforcement(t *testing.T) {
	dir := t.TempDir()
	bin := buildQuoratectl(t)
	write(t, dir, "shop.yaml", allKinds)
	p := start(t, dir, "--ready-file", "ready.json", "shop.yaml")
	p.says(t, "(?s)shop/server allows 10 per hour, in each region.*Ctrl-C")
	p.says(t, "(?s)use `value: 198.51.100.9/32`.*`shop/user` leaves .*enforcement: local_first")
	text, err := os.ReadFile(filepath.Join(dir, "ready.json"))
	if err != nil {
		t.Fatal(err)
	}
	var r ready
	if err := json.Unmarshal(text, &r); err != nil {
		t.Fatalf("%v in %s", err, text)
	}
	// awaitOutput retries a command until its output matches, because a region can respond late on a busy machine.
	awaitOutput := func(pattern string, args ...string) {
		t.Helper()
		args = append(args, "--endpoints", r.Coordinator)
		deadline := time.Now().Add(time.Minute)
		for {
			out, _ := exec.Command(filepath.Join(bin, "quoratectl"), args...).CombinedOutput()
			if regexp.MustCompile(pattern).Match(out) {
				return
			}
			if time.Now().After(deadline) {
				t.Fatalf("%v does not print %q:\n%s", args, pattern, out)
			}
		}
	}

	// Operators tend to omit the prefix length that Envoy sends.
	const typed = "masked_remote_address=198.51.100.7"
	if have := status(t, r.Regions["us"].HTTP+"/v1/check?domain=shop&hits=10&"+typed+"/32"); have != http.StatusOK {
		t.Fatalf("the whole limit of one masked address: have %d, want 200", have)
	}
	awaitOutput(`(?s)us +0\b.*us +10\b`, "explain", "--details", "--domain", "shop", typed)
	awaitOutput(`/32`, "limits", "reset", "--domain", "shop", typed)
	awaitOutput(`(?s)us +10\b.*us +10\b`, "explain", "--details", "--domain", "shop", typed+"/32")

	for _, key := range []string{"server", "address"} {
		if have := status(t, r.Regions["us"].HTTP+"/v1/check?domain=shop&hits=10&"+key+"=a"); have != http.StatusOK {
			t.Fatalf("the whole limit of one %s: have %d, want 200", key, have)
		}
	}
	awaitOutput(`(?s)^Denied in us .*eu +admitted +10 left.*per_region: each region counts independently`,
		"explain", "--domain", "shop", "server=a")
	awaitOutput(`(?s)us +denied .*global_exhausted.*local_first: `, "explain", "--domain", "shop", "address=a")
	awaitOutput("shares +warning +`shop/user` leaves .*enforcement: local_first", "doctor")
}
