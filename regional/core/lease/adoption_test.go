package lease

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

const key = quota.Key("api|user=alice")

// doc is a rule document with one rule for users, or without it for n = 0, and
// another rule beside it.
func doc(n, burst int, share float64, other int) string {
	text := fmt.Sprintf("domain: api\ndescriptors:\n  - {key: other, rate_limit: {unit: second, requests_per_unit: %d}}\n", other)
	if n > 0 {
		text += fmt.Sprintf("  - {key: user, rate_limit: {unit: second, requests_per_unit: %d, quota: {burst: %d, standing_share: %.2f}}}\n", n, burst, share)
	}
	return text
}

func config(version uint64, text string, weights ...int64) quota.Config {
	c := quota.Config{Version: version, Sources: []quota.Source{{Name: "a.yaml", Text: text}}, Shares: quota.Shares{{Region: "eu", Weight: 1}, {Region: "us", Weight: 1}}}
	c.Cluster = quota.NewestVersion
	for i, w := range weights {
		c.Shares[i].Weight = w
	}
	return c
}

// single is a configuration in which the key has a limit of its own, and everybody else 100 a second.
func single(version uint64, requests int64) quota.Config {
	c := config(version, doc(100, 100, 0.2, 1))
	c.Limits = []quota.KeyLimit{{Key: key, Requests: requests, Per: quota.Second}}
	return c
}

// region is a store with the agent that adopts into it.
type region struct {
	t     testing.TB
	store *bucket.Store
	now   quota.Micros
	cur   *Adoption
}

// wakeAfter is how long after the last renewal the shares of other regions wake.
const wakeAfter = 60 * quota.Second

func newRegion(t testing.TB, first bool) *region {
	r := &region{t: t, store: bucket.NewStore(wakeAfter), now: 1000 * quota.Second}
	r.store.Incarnate(r.now, "i1")
	if first {
		if err := r.store.MarkFirst("i1"); err != nil {
			t.Fatal(err)
		}
	}
	return r
}

// adopt adopts c, as an agent that saw after adopted last.
func (r *region) adopt(c quota.Config, after *Adoption) {
	r.t.Helper()
	blob, err := Encode(c, "eu", after)
	if err != nil {
		r.t.Fatal(err)
	}
	if err := r.store.Adopt(r.now, r.store.State(r.now).Incarnation, c.Version, blob); err != nil {
		r.t.Fatal(err)
	}
	r.read()
}

func (r *region) read() {
	r.t.Helper()
	cur, prev := r.store.Config()
	a, err := Adopt("eu", r.store.State(r.now), cur, prev)
	if err != nil {
		r.t.Fatal(err)
	}
	r.cur = a
}

// connect renews the region's session, or opens one.
func (r *region) connect() {
	r.t.Helper()
	st := r.store.State(r.now)
	if err := r.store.Renew(r.now, st.Incarnation, max(st.Session, st.MinSession, 1), r.now+10*quota.Second, r.now+50*quota.Second); err != nil {
		r.t.Fatal(err)
	}
}

// level is what a bucket of key without a record has at now + in.
func (r *region) level(in quota.Micros) quota.Tokens {
	st := r.cur.StandingOf(key, r.now)
	if err := st.Valid(); err != nil {
		r.t.Fatal(err)
	}
	level, _ := st.Refill(st.Base, r.now+in-st.Began())
	return level
}

func TestStandingOfAMissingRecord(t *testing.T) {
	for _, c := range []struct {
		name string
		play func(r *region)
		in   quota.Micros
		want int64
	}{
		{"the first configuration of the first incarnation: full", func(r *region) {
			r.adopt(config(1, doc(100, 100, 0.2, 1)), nil)
		}, 0, 10},
		{"a store that has lost its data: since its first session", func(r *region) {
			r.store.Incarnate(r.now, "i2")
			r.now += quota.Second
			r.connect()
			r.adopt(config(1, doc(100, 1000, 0.2, 1)), nil)
			r.now += 3 * quota.Second
			r.connect()
			r.read()
		}, 2 * quota.Second, 50},
		{"without a session: others may be using its shares", func(r *region) {
			r.store.Incarnate(r.now, "i2")
			r.adopt(config(1, doc(100, 1000, 0.2, 1)), nil)
		}, wakeAfter, 0},
		{"until all shares have woken", func(r *region) {
			r.store.Incarnate(r.now, "i2")
			r.adopt(config(1, doc(100, 1000, 0.2, 1)), nil)
			r.now += wakeAfter
			r.read()
		}, 5 * quota.Second, 50},
		{"a session at once: what was prefetched from the buckets before may still be used", func(r *region) {
			r.store.Incarnate(r.now, "i2")
			r.connect()
			r.adopt(config(1, doc(100, 1000, 0.2, 1)), nil)
		}, quota.Second + bucket.PrefetchSpan, 10},
		{"a new rule starts full", func(r *region) {
			r.adopt(config(1, doc(0, 0, 0, 1)), nil)
			r.now += quota.Second
			r.adopt(config(2, doc(100, 100, 0.2, 1)), r.cur)
		}, 0, 10},
		{"an edit elsewhere changes nothing", func(r *region) {
			r.adopt(config(1, doc(100, 100, 0.2, 1)), nil)
			for v := range uint64(5) {
				r.now += quota.Second / 100
				r.adopt(config(v+2, doc(100, 100, 0.2, int(v+2))), r.cur)
			}
		}, 0, 10},
		{"a removed exemption has counted nothing", func(r *region) {
			r.adopt(config(1, doc(100, 100, 0.2, 1)+"  - {key: user, value: probe, rate_limit: {unlimited: true}}\n"), nil)
			r.now += 100 * quota.Second
			for v := range uint64(2) {
				r.adopt(config(v+2, doc(100, 100, 0.2, int(v+2))), r.cur)
				r.now += quota.Second / 100
			}
		}, 0, 10},
		{"a new rule after a version that nobody here has seen: it may have counted the key", func(r *region) {
			r.adopt(config(1, doc(0, 0, 0, 1)), nil)
			r.now += quota.Second
			r.adopt(config(3, doc(100, 100, 0.2, 1)), r.cur)
			r.now += quota.Second / 2
			r.adopt(config(4, doc(100, 100, 0.2, 2)), r.cur)
		}, 0, 5},
		{"a raise gives no free burst", func(r *region) {
			r.adopt(config(1, doc(100, 100, 0.2, 1)), nil)
			r.now += quota.Second
			r.adopt(config(2, doc(200, 200, 0.2, 1)), r.cur)
		}, 0, 10},
		{"until the new rate has given that much too", func(r *region) {
			r.adopt(config(1, doc(100, 100, 0.2, 1)), nil)
			r.now += quota.Second
			r.adopt(config(2, doc(200, 200, 0.2, 1)), r.cur)
		}, quota.Second / 4, 10},
		{"and gains at the new rate from then on", func(r *region) {
			r.adopt(config(1, doc(100, 100, 0.2, 1)), nil)
			r.now += quota.Second
			r.adopt(config(2, doc(200, 200, 0.2, 1)), r.cur)
		}, 3 * quota.Second / 4, 15},
		{"a raised share of the table is a raise", func(r *region) {
			r.adopt(config(1, doc(100, 100, 0.2, 1), 1, 1), nil)
			r.now += quota.Second
			r.adopt(config(2, doc(100, 100, 0.2, 1), 3, 1), r.cur)
		}, 0, 10},
		{"lowering cuts", func(r *region) {
			r.adopt(config(1, doc(100, 100, 0.2, 1)), nil)
			r.now += quota.Second
			r.adopt(config(2, doc(50, 50, 0.2, 1)), r.cur)
		}, 0, 5},
		{"down and up again is no refill", func(r *region) {
			r.adopt(config(1, doc(100, 100, 0.2, 1)), nil)
			r.now += quota.Second
			r.adopt(config(2, doc(10, 10, 0.2, 1)), r.cur)
			r.now += quota.Second
			r.adopt(config(3, doc(100, 100, 0.2, 1)), r.cur)
		}, 0, 1},
		{"twice raised within the time to full: what it gained since the first", func(r *region) {
			r.adopt(config(1, doc(10, 10, 0.2, 1)), nil)
			r.now += quota.Second
			r.adopt(config(2, doc(100, 100, 0.2, 1)), r.cur)
			r.now += quota.Second / 2
			r.adopt(config(3, doc(200, 200, 0.2, 1)), r.cur)
		}, 0, 5},
		{"an edit elsewhere right after a raise", func(r *region) {
			r.adopt(config(1, doc(10, 10, 0.2, 1)), nil)
			r.now += quota.Second
			r.adopt(config(2, doc(100, 100, 0.2, 1)), r.cur)
			r.now += quota.Second / 2
			r.adopt(config(3, doc(100, 100, 0.2, 2)), r.cur)
		}, 0, 5},
		{"adopted over a version that the agent had not seen", func(r *region) {
			r.adopt(config(1, doc(100, 100, 0.2, 1)), nil)
			seen := r.cur
			r.now += quota.Second
			r.adopt(config(2, doc(10, 10, 0.2, 1)), seen)
			r.now += quota.Second / 10
			r.adopt(config(3, doc(100, 100, 0.2, 1)), seen)
			r.now += quota.Second / 10
			r.adopt(config(4, doc(100, 100, 0.2, 2)), r.cur)
		}, 0, 1},
		{"raised for a moment: as before", func(r *region) {
			r.adopt(config(1, doc(100, 100, 0.2, 1)), nil)
			r.now += quota.Second / 100
			r.adopt(config(2, doc(200, 200, 0.2, 1)), r.cur)
			r.now += quota.Second / 100
			r.adopt(config(3, doc(100, 100, 0.2, 1)), r.cur)
		}, 0, 10},
		{"a limit of its own ended, and an edit elsewhere came right after", func(r *region) {
			r.adopt(single(1, 10), nil)
			r.now += quota.Second
			r.adopt(config(2, doc(100, 100, 0.2, 1)), r.cur)
			r.now += quota.Second / 2
			r.adopt(config(3, doc(100, 100, 0.2, 2)), r.cur)
			r.now += quota.Second / 10
			r.adopt(config(4, doc(100, 100, 0.2, 1)), r.cur)
		}, 0, 6},
		{"somebody else's limit came and ended", func(r *region) {
			r.adopt(config(1, doc(100, 100, 0.2, 1)), nil)
			for v := range uint64(6) {
				r.now += quota.Second / 100
				c := single(2*v+2, int64(1+v%3*100))
				c.Limits[0].Key = "api|user=bob"
				r.adopt(c, r.cur)
				r.now += quota.Second / 100
				r.adopt(config(2*v+3, doc(100, 100, 0.2, 1)), r.cur)
			}
		}, 0, 10},
		{"no share: nothing, whenever", func(r *region) {
			r.adopt(config(1, doc(100, 100, 0, 1)), nil)
		}, quota.Second, 0},
		{"a drained region: nothing", func(r *region) {
			r.adopt(config(1, doc(100, 100, 0.2, 1), 0, 1), nil)
		}, quota.Second, 0},
		{"no rule counts the key: nothing", func(r *region) {
			r.adopt(config(1, doc(0, 0, 0, 1)), nil)
		}, quota.Second, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := newRegion(t, true)
			c.play(r)
			if have := r.level(c.in); have != quota.Tokens(c.want)*quota.Token {
				t.Errorf("have %v, want %d; standing %+v", have, c.want, r.cur.StandingOf(key, r.now))
			}
		})
	}
}

// A record is dropped when it is full at the share that it was written at. A raise
// since then does not make it fuller than that.
func TestARecordThatIsDroppedAfterARaiseIsWorthWhatItWas(t *testing.T) {
	r := newRegion(t, true)
	r.adopt(config(1, doc(100, 1000, 0.2, 1)), nil) // 10 a second, 100 at most
	look := func() quota.Tokens {
		r.store.Sweep(r.now)
		_, v := r.store.Take(r.now, []bucket.Ask{{Key: key, Standing: r.cur.StandingOf(key, r.now)}})
		return v[0].Level
	}
	ask := bucket.Ask{Key: key, Cost: 100 * quota.Token, Standing: r.cur.StandingOf(key, r.now)}
	if admitted, _ := r.store.Take(r.now, []bucket.Ask{ask}); !admitted {
		t.Fatal("the bucket is not full")
	}
	r.now += quota.Second
	r.adopt(config(2, doc(100, 10_000, 0.2, 1)), r.cur) // 10 a second, 1000 at most
	var most quota.Tokens
	for in := range quota.Tokens(120) {
		if have := look(); have > (in+1)*10*quota.Token {
			t.Fatalf("after %d s it holds %v, and has gained 10 a second", in+1, have)
		} else {
			most = max(most, have)
		}
		r.now += quota.Second
	}
	if r.store.Len() != 0 || most < 1000*quota.Token {
		t.Errorf("%d records are left, and the most was %v: nothing was dropped, or nothing gained", r.store.Len(), most)
	}
}

// Whatever is adopted, and whenever the store loses its data, a bucket never has more than
// one whose history is known, with a record or without.
func TestStandingNeverExceedsHistory(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		r := newRegion(t, true)
		var share quota.Capacity // what the oracle's bucket runs on
		var level quota.Tokens
		at, counted := r.now, false
		owns := quota.Micros(0) // from when the shares are the region's own
		pass := func(d quota.Micros) {
			if r.now += d; r.now > at {
				var unspent quota.Micros
				level, unspent = share.Refill(level, r.now-at)
				at = r.now - unspent
			}
		}
		version, used := uint64(0), false
		var seen []*Adoption
		for range rapid.IntRange(1, 12).Draw(rt, "steps") {
			pass(quota.Micros(rapid.Int64Range(1, 3_000_000).Draw(rt, "pass")))
			switch op := rapid.IntRange(0, 9).Draw(rt, "op"); {
			case counted && op > 6:
				cost := quota.Whole(uint64(rapid.IntRange(1, 50).Draw(rt, "cost")))
				if ok, _ := r.store.Take(r.now, []bucket.Ask{{Key: key, Cost: cost, Standing: r.cur.StandingOf(key, r.now)}}); ok {
					level -= cost
					used = true
				}
			case version > 0 && op == 0:
				r.store.Incarnate(r.now, fmt.Sprint("i", r.now))
				owns = r.now + wakeAfter
				level, at = 0, owns
				r.read()
			case version > 0 && op == 1:
				r.connect()
				if owns > r.now {
					owns, at = r.now, r.now
				}
				r.read()
			default:
				version++
				rate := rapid.SampledFrom([]int{0, 5, 10, 40, 100})
				text := doc(rate.Draw(rt, "rate"), rapid.SampledFrom([]int{10, 50, 100}).Draw(rt, "burst"), 0.5, rapid.IntRange(1, 2).Draw(rt, "other"))
				if rapid.IntRange(0, 2).Draw(rt, "a rule of her own") == 0 {
					text += fmt.Sprintf("  - {key: user, value: alice, rate_limit: {unit: second, requests_per_unit: %d, quota: {standing_share: 0.5}}}\n", rate.Draw(rt, "own rate"))
				}
				c := config(version, text, rapid.Int64Range(0, 3).Draw(rt, "weight"), 1)
				if rapid.IntRange(0, 2).Draw(rt, "a limit of her own") == 0 {
					c.Limits = []quota.KeyLimit{{Key: key, Requests: int64(rate.Draw(rt, "limit")), Per: quota.Second}}
				}
				var after *Adoption
				if len(seen) > 0 {
					after = seen[len(seen)-1]
					if rapid.IntRange(0, 3).Draw(rt, "race") == 0 {
						after = rapid.SampledFrom(seen).Draw(rt, "after")
					}
				}
				r.adopt(c, after)
				_, l := r.cur.Set.LimitOf(key)
				was := counted
				counted = l != nil
				if counted {
					share = l.StandingShare("eu", r.cur.Shares)
					level = min(level, share.Burst)
					if !was && r.cur.lost == 0 {
						level = share.Burst
					}
					if !was && r.cur.lost > 0 {
						// Nobody counted it, so it gained what there was to gain.
						level, _ = share.Refill(0, r.now-owns)
					}
				}
				at = max(r.now, owns)
			}
			seen = append(seen, r.cur)
			if !counted {
				continue
			}
			for _, in := range []quota.Micros{0, 1, 333_333, 2_000_000} {
				know, _ := share.Refill(level, r.now+in-at)
				have := r.level(in)
				if used {
					_, v := r.store.Clone().Take(r.now+in, []bucket.Ask{{Key: key, Standing: r.cur.StandingOf(key, r.now)}})
					have = v[0].Level
				}
				if have > know+10 {
					rt.Fatalf("in %v: have %v, history allows %v; share %v, standing %+v", in.Duration(), have, know, share, r.cur.StandingOf(key, r.now))
				}
			}
			if full, ok := share.TimeTo(0, share.Burst); ok && !used && r.level(full+wakeAfter+quota.Second) != share.Burst {
				rt.Fatalf("not full after its time to full")
			}
		}
	})
}

func TestRecordOfAConfiguration(t *testing.T) {
	c := single(7, 10)
	text, err := Encode(c, "eu", nil)
	if err != nil {
		t.Fatal(err)
	}
	have, err := decodeConfig(text)
	if err != nil || fmt.Sprint(have) != fmt.Sprint(c) {
		t.Errorf("have %v, %v\nwant %v", have, err, c)
	}
	newer := strings.Replace(string(text), `"format":1`, `"format":1,"extra":1`, 1)
	if have, err := decodeConfig([]byte(newer)); err != nil || fmt.Sprint(have) != fmt.Sprint(c) {
		t.Errorf("a newer agent has written it: have %v, %v", have, err)
	}
	for name, bad := range map[string]string{
		"empty":          "",
		"not JSON":       "quorate",
		"another format": strings.Replace(string(text), `"format":1`, `"format":2`, 1),
		"no version":     strings.Replace(string(text), `"version":7`, `"version":0`, 1),
		"cut":            string(text[:len(text)-2]),
		"more":           string(text) + "{}",
		"negative time":  strings.Replace(string(text), `"at_us":0`, `"at_us":-5`, 1),
	} {
		if _, err := decodeConfig([]byte(bad)); !errors.Is(err, ErrConfig) {
			t.Errorf("%s: have %v", name, err)
		}
	}
}

func TestAdoptRefusesWhatItCannotUse(t *testing.T) {
	good, err := Encode(config(2, doc(1, 1, 0, 1)), "eu", nil)
	if err != nil {
		t.Fatal(err)
	}
	badRules := []byte(`{"format":1,"version":2,"sources":[{"name":"a.yaml","text":"domain: [1]"}],"shares":[],"after":0,"grown":{}}`)
	for name, c := range map[string]struct {
		cur, prev bucket.Adopted
		want      error
	}{
		"nothing adopted":         {want: ErrNotAdopted},
		"rules that do not parse": {cur: bucket.Adopted{Version: 2, Blob: badRules}, want: ErrConfig},
		"another version inside":  {cur: bucket.Adopted{Version: 3, Blob: good}, want: ErrConfig},
	} {
		if a, err := Adopt("eu", bucket.State{}, c.cur, c.prev); !errors.Is(err, c.want) || a != nil {
			t.Errorf("%s: have %v, %v", name, a, err)
		}
	}
	// A record of another version may be the one before. Nobody knows what it counted, so the buckets begin empty.
	a, err := Adopt("eu", bucket.State{First: true}, bucket.Adopted{Version: 2, Since: 7, Blob: good}, bucket.Adopted{Version: 1, Blob: badRules})
	if err != nil {
		t.Fatal(err)
	}
	key := a.Set.Rules()[0].Sample(0)
	if st := a.StandingOf(key, 7); st.Base != 0 || st.Since != 7 {
		t.Errorf("have %+v", st)
	}
	if _, err := Encode(quota.Config{Version: 1, Sources: []quota.Source{{Text: "domain: [1]"}}}, "eu", nil); !errors.Is(err, ErrConfig) {
		t.Errorf("have %v", err)
	}
}

func BenchmarkStanding(b *testing.B) {
	r := newRegion(b, true)
	r.adopt(config(1, doc(100, 100, 0.2, 1)), nil)
	r.adopt(config(2, doc(200, 200, 0.2, 1)), r.cur)
	_, l := r.cur.Set.LimitOf(key)
	for name, now := range map[string]quota.Micros{"settled": r.now + 100*quota.Second, "after_an_edit": r.now} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				r.cur.Standing(key, l, now)
			}
		})
	}
}

// A region that joins when the limit is in use already owns its share from then
// on, and no tokens of the time before.
func TestARegionThatJoinsLateBeginsEmpty(t *testing.T) {
	const now = 5000 * quota.Second
	late := bucket.State{Now: now, Since: 0, ConfigSince: now, Region: bucket.Region{Incarnation: "i", Config: 1}}
	late.Since = 10 * quota.Second // its store is old
	cfg := quota.Config{
		Cluster: quota.NewestVersion,
		Version: 1,
		Sources: []quota.Source{{Name: "a.yaml", Text: "domain: a\ndescriptors:\n  - key: k\n    rate_limit: {unit: second, requests_per_unit: 100, quota: {standing_share: 0.5}}\n"}},
		Shares:  quota.Shares{{Region: "us", Weight: 1}},
	}
	blob, err := Encode(cfg, "us", nil)
	if err != nil {
		t.Fatal(err)
	}
	first := bucket.Adopted{Version: 1, Since: now, Blob: blob}
	a, err := Adopt("us", late, first, bucket.Adopted{})
	if err != nil {
		t.Fatal(err)
	}
	if st := a.StandingOf("a|k=x", now); st.Base != 0 || st.Since != now || st.Burst != 50*quota.Token {
		t.Errorf("at once: have base %v since %v of %v, want none since the adoption", st.Base, st.Since, st.Capacity)
	}
	// An edit right after does not make up for it.
	cfg.Version = 2
	cfg.Sources = append(cfg.Sources, quota.Source{Name: "b.yaml", Text: "domain: b\n"})
	if blob, err = Encode(cfg, "us", a); err != nil {
		t.Fatal(err)
	}
	second := bucket.Adopted{Version: 2, Since: now + 1, Blob: blob}
	late.Config, late.ConfigSince, late.Prev, late.PrevSince = 2, now+1, 1, now
	if a, err = Adopt("us", late, second, first); err != nil {
		t.Fatal(err)
	}
	if st := a.StandingOf("a|k=x", now+1); st.Base != 0 || st.Since != now {
		t.Errorf("after an edit: have base %v since %v, want 0 since %v", st.Base, st.Since, now)
	}
}

// A rule has a limit by the second and one by the day. If one of them is raised, the other one keeps its tokens, also at the
// next edit.
func TestAnEditOfOneLimitLeavesTheOthers(t *testing.T) {
	rules := func(second, other int) string {
		return fmt.Sprintf("domain: api\ndescriptors:\n  - {key: other, rate_limit: {unit: second, requests_per_unit: %d}}\n"+
			"  - key: user\n    rate_limits:\n      - {name: second, unit: second, requests_per_unit: %d}\n      - {name: day, unit: day, requests_per_unit: 1000}\n", other, second)
	}
	for _, temporary := range []bool{false, true} { // one customer's limit by the second was lowered for a time
		r := newRegion(t, true)
		key := quota.Key("api|user=alice#day")
		take := func(cost quota.Tokens) quota.Tokens {
			_, v := r.store.Take(r.now, []bucket.Ask{{Key: key, Cost: cost, Standing: r.cur.StandingOf(key, r.now)}})
			return v[0].Level
		}
		first, raised := config(1, rules(10, 1)), 100
		if temporary {
			first.Limits, raised = []quota.KeyLimit{{Key: "api|user=alice#second", Requests: 1, Per: quota.Second}}, 10
		}
		r.adopt(first, nil)
		had := take(10 * quota.Token)
		for i := range 3 {
			r.now += 60 * quota.Second
			r.adopt(config(uint64(i+2), rules(raised, i+1)), r.cur)
			if have := take(0); have < had {
				t.Errorf("temporary %t, edit %d: %v of the day are left, and there were %v", temporary, i+1, have, had)
			}
		}
	}
}

// decodeConfig returns the configuration in a record made by Encode.
func decodeConfig(text []byte) (quota.Config, error) {
	b, err := decode(text)
	return b.config(), err
}
