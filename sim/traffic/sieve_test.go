package traffic

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

// A play that leaves out the requests that cannot be denied agrees with one of all requests. Keys that
// are denied may differ by a few requests, because the regions talk at other times.
func TestSieveChangesNoResult(t *testing.T) {
	if checks := flag.Lookup("rapid.checks").Value; checks.String() == "100" { // the default would take half a minute
		_ = checks.Set("25")
		t.Cleanup(func() { _ = checks.Set("100") })
	}
	dir, requests, quiet := t.TempDir(), 0, 0
	rapid.Check(t, func(t *rapid.T) {
		regions := []string{"eu", "sa", "us"}[:rapid.IntRange(1, 3).Draw(t, "regions")]
		limit := fmt.Sprintf("{unit: minute, requests_per_unit: %d, quota: {algorithm: %s}}",
			rapid.SampledFrom([]int{2, 10, 60, 300, 1000}).Draw(t, "limit"), rapid.SampledFrom([]string{"token_bucket", "token_bucket", "sliding_window_log", "fixed_window"}).Draw(t, "algorithm"))
		lines := make([][]string, len(regions))
		for user := range rapid.IntRange(1, 8).Draw(t, "users") {
			every := rapid.SampledFrom([]int{300, 1000, 3000, 10_000, 30_000}).Draw(t, "every ms")
			home := rapid.IntRange(0, len(regions)).Draw(t, "home") // the last one is everywhere
			for i := range min(100, 150_000/every) {
				region := home
				if home == len(regions) {
					region = i % len(regions)
				}
				lines[region] = append(lines[region], fmt.Sprintf("%d,GET,u%d\n", monday*1000+every*i+every*user/8, user))
			}
		}
		o := Options{Rules: document("- {key: user, rate_limit: " + limit + "}\n- {key: method, rate_limit: {unit: second, requests_per_unit: 500}}")}
		for i, r := range regions {
			o.Inputs = append(o.Inputs, Input{r, filepath.Join(dir, r)})
			slices.Sort(lines[i])
			if err := os.WriteFile(o.Inputs[i].File, []byte("time,method,user\n"+strings.Join(lines[i], "")), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		sifted, err := Play(t.Context(), o)
		if err != nil {
			t.Fatal(err)
		}
		o.all = true
		whole, err := Play(t.Context(), o)
		if err != nil {
			t.Fatal(err)
		}
		requests, quiet = requests+whole.Requests, quiet+sifted.quiet
		for i, w := range whole.Compared {
			if have := sifted.Compared[i].Denied; max(have-w.Denied, w.Denied-have) > 2+w.Denied/20 {
				t.Fatalf("%s: %d of %d requests are denied after the sieve, and %d without it\n%+v\n%+v", w.Name, have, whole.Requests, w.Denied, sifted.Keys, whole.Keys)
			}
		}
	})
	if quiet < requests/100 { // usually it is a fifth or more, but the worlds are random
		t.Errorf("only %d of %d requests were left out: that tests little", quiet, requests)
	}
}
