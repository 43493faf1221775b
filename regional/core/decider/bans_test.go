package decider

import (
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

const banningDoc = `
domain: api
enforcement: local_first
descriptors:
  - key: user
    rate_limit: &one {unit: hour, requests_per_unit: 1, quota: {ban: &ban {after: 10s, within: 1m, for: 10m}}}
  - {key: ip, range: 10.9.0.0/16, rate_limit: *one}
  - {key: token, hash_value: true, rate_limit: *one}
  - {key: trial, shadow_mode: true, rate_limit: *one}
  - {key: plain, rate_limit: {unit: hour, requests_per_unit: 1}}
  - {key: roomy, rate_limit: {unit: hour, requests_per_unit: 100, quota: {ban: *ban}}}
  - key: fixed
    rate_limit: {unit: hour, requests_per_unit: 1, quota: {ban: *ban, enforcement: per_region, algorithm: fixed_window}}
  - key: sliding
    rate_limit:
      {unit: hour, requests_per_unit: 1, quota: {ban: *ban, enforcement: per_region, algorithm: sliding_window_log}}
  - key: two
    rate_limits:
      - {name: small, unit: hour, requests_per_unit: 1}
      - {name: large, unit: hour, requests_per_unit: 100, quota: {ban: *ban}}
`

func TestWhichDenialsCountTowardsABan(t *testing.T) {
	asking := func(all ...enforce.Descriptor) enforce.Request {
		return enforce.Request{Domain: "api", Descriptors: all}
	}
	mal := asking(d("user=mal"))
	waiting := mal
	waiting.Waits = true
	overridden := d("user=mal")
	overridden.Override, _ = rules.ParseOverride("1/minute")
	for name, row := range map[string]struct {
		req        enforce.Request
		storeFails error
		shadowMode bool
		want       string // empty if the denials do not count
	}{
		"a token bucket":      {req: mal, want: "api|user=mal#ban"},
		"a fixed window":      {req: asking(d("fixed=mal")), want: "api|fixed=mal#ban"},
		"a sliding window":    {req: asking(d("sliding=mal")), want: "api|sliding=mal#ban"},
		"a range":             {req: asking(d("roomy=ann"), d("ip=10.9.1.1")), want: "api|ip=10.9.1.1#ban"},
		"a secret":            {req: asking(d("token=x")), want: "api|token==" + rules.Digest("x") + "#ban"},
		"a descriptor twice":  {req: asking(d("roomy=mal", 50), d("roomy=mal", 50)), want: "api|roomy=mal#ban"},
		"a shadow rule":       {req: asking(d("trial=mal")), want: "shadow api|trial=mal#ban"},
		"an agent in shadow":  {req: mal, shadowMode: true, want: "shadow api|user=mal#ban"},
		"another rule":        {req: asking(d("roomy=ann"), d("plain=x"))},
		"another limit":       {req: asking(d("two=ann"))},
		"an override":         {req: asking(overridden)},
		"the fallback":        {req: mal, storeFails: enforce.ErrStoreDown},
		"a waiting caller":    {req: waiting},
		"more than the burst": {req: asking(d("user=ann", 2))},
		"an empty value":      {req: asking(d("user="))},
	} {
		t.Run(name, func(t *testing.T) {
			var have, want []string
			w := newWorld(t, banningDoc, func(c *Config) {
				c.Copies = true
				c.ShadowMode = row.shadowMode
				c.Offended = func(o quota.Offender) {
					if o.Shadow {
						o.Key = "shadow " + o.Key
					}
					have = append(have, string(o.Key))
				}
			})
			w.fail = row.storeFails
			const denials = 20
			for i := range 1 + denials {
				dec, err := w.e.Decide(t.Context(), w.now, row.req)
				isDenied := dec.Over || dec.Shadowed || dec.Statuses[0].Shadowed
				if err != nil || i > 0 && !isDenied {
					t.Fatalf("request %d: have %+v, %v", i, dec, err)
				}
			}
			if row.want != "" {
				want = slices.Repeat([]string{row.want}, denials)
			}
			if !slices.Equal(have, want) {
				t.Errorf("have %q, want %q", have, want)
			}
		})
	}
}
