package traffic

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/traffic/accesslog"
)

const monday = 1_765_756_800 // 2025-12-15, 00:00 UTC

// lines returns CSV with a request of a user at each of some seconds since monday.
func lines(user string, seconds ...int) string {
	text := "time,method,user\n"
	for _, s := range seconds {
		text += fmt.Sprintf("%d,GET,%s\n", monday+s, user)
	}
	return text
}

// write writes files into a new folder, and returns it.
func write(t testing.TB, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func document(descriptors string) []quota.Source {
	return []quota.Source{{Name: "shop.yaml", Text: "domain: shop\ndescriptors:\n" + descriptors}}
}

func TestInputs(t *testing.T) {
	dir := write(t, map[string]string{"eu.log": "", "eu.log.1.gz": "", "a=b.log": ""})
	for _, tt := range []struct{ reason, arg, want string }{
		{"a file", "eu=DIR/eu.log", "[{eu DIR/eu.log}]"},
		{"a pattern that the shell has left", "eu=DIR/eu.log*", "[{eu DIR/eu.log} {eu DIR/eu.log.1.gz}]"},
		{"no region", "DIR/eu.log", "[{region DIR/eu.log}]"},
		{"no region, and a file with =", "DIR/a=b.log", "[{region DIR/a=b.log}]"},
		{"standard input", "us=-", "[{us -}]"},
		{"no such file", "eu=DIR/us.log", "no access log: there is no file DIR/us.log"},
		{"a folder", "eu=DIR", "no access log: DIR is a directory; specify the files in it, for example 'eu=DIR/*'"},
	} {
		all, err := Inputs([]string{strings.ReplaceAll(tt.arg, "DIR", dir)})
		have := fmt.Sprint(all)
		if err != nil {
			have = err.Error()
		}
		if have = strings.ReplaceAll(have, dir, "DIR"); have != tt.want {
			t.Errorf("%s: have %s, want %s", tt.reason, have, tt.want)
		}
	}
}

// The parts of a rotated log, and logs of several gateways, become one log in the order of time.
func TestLogsAreMerged(t *testing.T) {
	dir := write(t, map[string]string{
		"eu.log": lines("new", 200, 210), "eu.log.1": lines("old", 10, 100), "gateway2.log": lines("beside", 50, 205), "us.log": lines("far", 60), "none.log": "",
	})
	inputs, err := Inputs([]string{"eu=" + dir + "/eu.log*", "eu=" + dir + "/gateway2.log", "us=" + dir + "/us.log", "us=" + dir + "/none.log", "us=-"})
	if err != nil {
		t.Fatal(err)
	}
	field, err := accesslog.FieldFor("user", "")
	if err != nil {
		t.Fatal(err)
	}
	m, err := merge(&Options{Inputs: inputs, Stdin: strings.NewReader(lines("piped", 1, 202))}, &shapes{fields: []accesslog.Field{field}})
	if err != nil {
		t.Fatal(err)
	}
	var have []string
	for {
		r, region, err := m.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			t.Fatal(err)
		}
		have = append(have, fmt.Sprintf("%d %s %d", int(r.At/quota.Second)-monday, r.Values[0], region))
	}
	if want := []string{"1 piped 1", "10 old 0", "50 beside 0", "60 far 1", "100 old 0", "200 new 0", "202 piped 1", "205 beside 0", "210 new 0"}; !slices.Equal(have, want) {
		t.Errorf("have %q\nwant %q", have, want)
	}
}

func TestDescriptors(t *testing.T) {
	const limit = "rate_limit: {unit: minute, requests_per_unit: 5}"
	for _, tt := range []struct {
		reason, descriptors string
		mapped              []string
		want                string
	}{
		{"one key", "- {key: user, " + limit + "}", nil, "[[user=ann]]"},
		{"two rules for a key", "- {key: user, " + limit + "}\n- {key: user, value: ann, " + limit + "}", nil, "[[user=ann]]"},
		{"nested keys, and the first alone", "- {key: user, " + limit + ", descriptors: [{key: method, " + limit + "}]}", nil, "[[user=ann] [user=ann method=GET]]"},
		{"a key without a field", "- {key: user, " + limit + "}\n- {key: plan, " + limit + "}", nil, "[[user=ann]]"},
		{"a constant", "- {key: plan, " + limit + "}", []string{`plan="free"`}, "[[plan=free]]"},
		{"the only generic key", "- {key: generic_key, value: all, " + limit + "}", nil, "[[generic_key=all]]"},
		{"several generic keys", "- {key: generic_key, value: a, " + limit + "}\n- {key: generic_key, value: b, " + limit + "}", nil, "[]"},
		{"the time", "- {key: user, " + limit + "}", []string{"time=time"}, "[[user=ann]]"},
		{"a map for an unknown key", "- {key: user, " + limit + "}", []string{"usr=user"}, `wrong map: no rule of the domain shop has the key "usr"; available keys are user`},
		{"a map without a field", "- {key: user, " + limit + "}", []string{"user"}, `wrong map: "user" has no field`},
	} {
		set, err := rules.Parse(document(tt.descriptors))
		if err != nil {
			t.Fatal(err)
		}
		have := ""
		if s, err := newShapes(set, "", tt.mapped); err != nil {
			have = err.Error()
		} else {
			l, err := accesslog.New("", strings.NewReader(lines("ann", 1)), s.time, s.fields)
			if err != nil {
				t.Fatal(err)
			}
			r, err := l.Next()
			if err != nil {
				t.Fatal(err)
			}
			var all []string
			for _, d := range s.request(r).Descriptors {
				all = append(all, fmt.Sprint(d.Entries))
			}
			have = fmt.Sprint(all)
		}
		if have != tt.want {
			t.Errorf("%s: have %s, want %s", tt.reason, have, tt.want)
		}
	}
}

func TestVariants(t *testing.T) {
	const text = `- key: a
  shadow_mode: true
  rate_limit: {unit: minute, requests_per_unit: 5, quota: {burst: 7, weights: {eu: 2}}} # why
  descriptors:
    - key: b
      metadata: {rate_limit: {requests_per_unit: 1}}
      rate_limits: [{name: x, unit: hour, requests_per_unit: 3000000000}]
- {key: c, rate_limit: {unlimited: true}}
`
	for _, tt := range []struct {
		name string
		edit func(*yaml.Node)
		want string
	}{
		{AsWritten, asWritten, "5 7, 3000000000 3000000000"},
		{TwiceAsHigh, twiceAsHigh, "10 14, 4294967295 4294967295"},
		{EachByItself, withoutOthers, "5 7, 3000000000 3000000000"},
	} {
		sources, err := edited(append(document(text), quota.Source{Name: "two.yaml", Text: "domain: x\n---\ndomain: y\n"}), tt.edit)
		if err != nil {
			t.Fatal(err)
		}
		set, err := rules.Parse(sources)
		if err != nil {
			t.Fatalf("%s: %v\n%s", tt.name, err, sources[0].Text)
		}
		var have []string
		for _, r := range set.Rules() {
			if r.Shadow {
				t.Errorf("%s: %s is in shadow mode", tt.name, r.ID)
			}
			for _, l := range r.Limits {
				have = append(have, fmt.Sprint(l.RequestsPerUnit, " ", int64(l.Burst/quota.Token)))
				alone := l.StandingShare("eu", quota.Shares{{Region: "eu", Weight: 1}})
				if whole := alone == l.Capacity; whole != (tt.name == EachByItself) {
					t.Errorf("%s: a region alone has %v of %v", tt.name, alone, l.Capacity)
				}
			}
		}
		if strings.Join(have, ", ") != tt.want || len(set.Domains()) != 3 {
			t.Errorf("%s: have %q, want %s; %d domains", tt.name, have, tt.want, len(set.Domains()))
		}
	}
}

func TestSeriesJoinsItsBins(t *testing.T) {
	s := series{regions: 2}
	const day = 86400
	sum := 7 * day / 100
	for at := 50; at < 7*day; at += 100 {
		c := s.at(quota.Micros(monday+at)*quota.Second, at/100%2)
		c.requests++
		c.denied += at / 100 % 2
	}
	requests, denied := 0, 0
	for _, bin := range s.bins {
		requests += bin[0].requests + bin[1].requests
		denied += bin[0].denied + bin[1].denied
	}
	if requests != sum || denied != sum/2 || widths[s.width] != 600*quota.Second || len(s.bins) != 7*day/600 || s.start != monday*quota.Second {
		t.Errorf("have %d requests and %d denied in %d bins of %v from %v; want %d, %d", requests, denied, len(s.bins), widths[s.width].Duration(), s.start, sum, sum/2)
	}
}

func TestManyDeniedKeys(t *testing.T) {
	h := newHits()
	for i := range maxHits + 10 {
		key := []byte(fmt.Sprint(i))
		h.total.add(key)
		h.deny(0, key)
		if i%1000 == 0 {
			h.total.add(key)
			h.deny(0, key)
		}
	}
	if n := len(h.keys); n > maxHits || n+h.dropped != maxHits+10 {
		t.Errorf("have %d keys and %d dropped", n, h.dropped)
	}
	if top := h.sorted()[0]; h.keys[top].denied != 2 || h.total.of([]byte(top)) != 2 {
		t.Errorf("have %s with %d of %d", top, h.keys[top].denied, h.total.of([]byte(top)))
	}
}

func TestWhatCannotBePlayed(t *testing.T) {
	const user = "- {key: user, rate_limit: {unit: minute, requests_per_unit: 5}}"
	const plan = "- {key: plan, rate_limit: {unit: minute, requests_per_unit: 5}}"
	one := lines("ann", 1)
	for _, tt := range []struct {
		reason string
		rules  []quota.Source
		domain string
		log    string
		want   error
		text   string
	}{
		{"two domains", append(document(user), quota.Source{Name: "b", Text: "domain: b"}), "", one, ErrDomain, "the rules have b, shop"},
		{"another domain", document(user), "web", one, ErrDomain, "the rules have shop"},
		{
			"no field for any rule", document(plan), "", one, ErrUncounted,
			"the rules need plan, but the log has time, method, user",
		},
		{"an empty log", document(user), "", "", ErrInput, "no requests"},
		{"no log", document(user), "", "hello\n", accesslog.ErrUnreadable, "line 1: unknown format"},
	} {
		_, err := Play(t.Context(), Options{Rules: tt.rules, Domain: tt.domain, Inputs: []Input{{"eu", "-"}}, Stdin: strings.NewReader(tt.log)})
		if !errors.Is(err, tt.want) || !strings.Contains(err.Error(), tt.text) {
			t.Errorf("%s: have %v, want %v with %q", tt.reason, err, tt.want, tt.text)
		}
	}
}

func TestTimeOfAnotherName(t *testing.T) {
	o := Options{Rules: document("- {key: user, rate_limit: {unit: minute, requests_per_unit: 5}}"), Inputs: []Input{{"eu", "-"}}}
	log := strings.Replace(lines("ann", 1, 2), "time,", "created at,", 1)
	o.Stdin = strings.NewReader(log)
	if _, err := Play(t.Context(), o); !errors.Is(err, accesslog.ErrUnreadable) {
		t.Errorf("have %v without a map", err)
	}
	o.Stdin, o.Map = strings.NewReader(log), []string{"time=created at"}
	if r, err := Play(t.Context(), o); err != nil || r.Requests != 2 {
		t.Errorf("have %+v, %v", r, err)
	}
}

// An interrupt ends the play, and the report says that it is partial.
func TestInterruptedPlay(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	var seconds []int
	for i := range 3 * batchSize {
		seconds = append(seconds, i)
	}
	r, err := Play(ctx, Options{
		Rules: document("- {key: user, rate_limit: {unit: hour, requests_per_unit: 100}}"), Inputs: []Input{{"eu", "-"}},
		Stdin: strings.NewReader(lines("ann", seconds...)), Progress: func(Progress) { cancel() },
	})
	if err != nil {
		t.Fatal(err)
	}
	if !r.Partial || r.Requests != batchSize || r.Denied < batchSize/2 {
		t.Errorf("have %d requests, %d denied, partial %v", r.Requests, r.Denied, r.Partial)
	}
}

// A request that waits for its answer is counted after later ones.
func TestSeriesTakesEarlierRequests(t *testing.T) {
	s := series{regions: 1}
	for _, at := range []int{7, 0} {
		s.at(quota.Micros(monday+at)*quota.Second, 0).requests++
	}
	if len(s.bins) != 8 || s.bins[0][0].requests != 1 || s.bins[7][0].requests != 1 || s.start != monday*quota.Second {
		t.Errorf("have %+v", s)
	}
}
