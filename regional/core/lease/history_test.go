package lease

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

var algorithms = []string{"token_bucket", "sliding_window_log", "fixed_window"}

const anHour = 3600 * quota.Second

// editedRegion adopts one edit after the other, with the generations that the coordinators would give them.
type editedRegion struct {
	*region
	algorithm   string
	version     uint64
	rules       *rules.Set
	generations quota.Generations
}

func newEditedRegion(t testing.TB, algorithm string) *editedRegion {
	return &editedRegion{region: newRegion(t, true), algorithm: algorithm}
}

// limit returns a limit by the hour, of which the region's standing share is a quarter.
func (r *editedRegion) limit(requests int) string {
	const format = "rate_limit: {unit: hour, requests_per_unit: %d, quota: {algorithm: %s, standing_share: 0.5}}"
	return fmt.Sprintf(format, requests, r.algorithm)
}

// tenant returns a descriptor with a limit for each user. match is like "value: acme,", or empty for all tenants.
func (r *editedRegion) tenant(match string, requests int) string {
	return fmt.Sprintf("{key: tenant, %s descriptors: [{key: user, %s}]}", match, r.limit(requests))
}

// publish makes the next configuration, which the region skips unless it adopts it.
func (r *editedRegion) publish(descriptors ...string) quota.Config {
	r.version++
	c := config(r.version, "{domain: api, descriptors: ["+strings.Join(descriptors, ",\n")+"]}")
	set, err := rules.Accepted(c.Sources)
	if err != nil {
		r.t.Fatal(err)
	}
	r.generations = set.GenerationsAt(quota.NewestVersion, r.rules, r.generations, r.version)
	set.Stamp(r.generations.Rates)
	r.rules = set
	c.Cluster = quota.NewestVersion
	c.Generations = r.generations.Rates
	return c
}

func (r *editedRegion) edit(descriptors ...string) {
	r.now++
	r.adopt(r.publish(descriptors...), r.cur)
}

// standing returns a user's key, their standing share, and its whole tokens if they have no record. The key is empty
// if no limit counts the user.
func (r *editedRegion) standing(tenant, user string) (k quota.Key, share, tokens int64) {
	entries := []rules.Entry{{Key: "tenant", Value: tenant}, {Key: "user", Value: user}}
	rule := r.cur.Set.Match("api", entries)
	if rule == nil || len(rule.Limits) == 0 {
		return "", 0, 0
	}
	k = rule.WindowKey("api", entries, 0, rule.Limits[0].AnyWindow())
	st := r.cur.StandingAt(k, r.now, r.now)
	return k, st.Burst.Floor(), st.Base.Floor()
}

func (r *editedRegion) wantTokens(tenant string, want int64) {
	r.t.Helper()
	if k, _, have := r.standing(tenant, "ann"); have != want {
		r.t.Errorf("under version %d, %s has %d tokens, want %d", r.version, k, have, want)
	}
}

// readWithoutGroups reads the region's configuration as an agent of 0.7.0 does.
func (r *editedRegion) readWithoutGroups() {
	cur, prev := r.store.Config()
	var fields map[string]json.RawMessage
	err := json.Unmarshal(cur.Blob, &fields)
	if err == nil {
		delete(fields, "groups")
		cur.Blob, err = json.Marshal(fields)
	}
	if err == nil {
		r.cur, err = Adopt("eu", r.store.State(r.now), cur, prev)
	}
	if err != nil {
		r.t.Fatal(err)
	}
}

func TestARemovedRuleAffectsOnlyItsKeys(t *testing.T) {
	for name, c := range map[string]struct{ match, moved string }{
		"an override": {"value: acme,", "acme"},
		"a prefix":    {"value: 'a*',", "acme"},
		"a suffix":    {"value: '*me',", "acme"},
		"a network":   {"range: 10.9.0.0/16,", "10.9.1.1@10.9.0.0/16"},
	} {
		for _, algorithm := range algorithms {
			t.Run(name+"/"+algorithm, func(t *testing.T) {
				r := newEditedRegion(t, algorithm)
				r.edit(r.tenant(c.match, 20), r.tenant("", 100))
				for range 4 {
					r.edit(r.tenant("", 100))
					r.wantTokens("globex", 25)
					r.wantTokens(c.moved, 5)
					r.publish(r.tenant("", 100))
				}
			})
		}
	}
}

func TestGroupsExpire(t *testing.T) {
	r := newEditedRegion(t, "token_bucket")
	r.edit(r.tenant("value: acme,", 20), r.tenant("", 100))
	for i, want := range []int{0, 1, 1, 0} {
		r.edit(r.tenant("", 100))
		if have := len(r.cur.history.Groups); have != want {
			t.Errorf("after %d hours, %d limits have groups, want %d", i, have, want)
		}
		r.now += anHour
	}
	r.wantTokens("acme", 25)
}

func TestTooManyGroupsEmptyOnlyTheirLimit(t *testing.T) {
	r := newEditedRegion(t, "token_bucket")
	kept := []string{r.tenant("value: 'a*',", 100), r.tenant("", 100)}
	removed := []string{r.tenant("value: acme,", 20)}
	for i := range maxGroups {
		removed = append(removed, r.tenant(fmt.Sprintf("value: t%d,", i), 20))
	}
	r.edit(append(removed, kept...)...)
	r.edit(kept...)
	r.edit(kept...)
	r.wantTokens("t7", 0)
	r.wantTokens("globex", 0)
	r.wantTokens("acme", 5)
	r.wantTokens("apex", 25)
}

// drawRules draws two levels of descriptors. The general rule is always there, and always the same.
func (r *editedRegion) drawRules(rt *rapid.T) (descriptors []string) {
	some := func(values ...string) []string {
		return rapid.SliceOfNDistinct(rapid.SampledFrom(values), 0, 3, rapid.ID).Draw(rt, "values")
	}
	limits := rapid.SampledFrom([]string{r.limit(20), r.limit(100), r.limit(400), "rate_limit: {unlimited: true}"})
	users := func(general string) string {
		all := []string{"{key: user, " + general + "}"}
		for _, value := range some("ann", "a*", "*n") {
			hashed := rapid.IntRange(0, 7).Draw(rt, "hashed") == 7
			all = append(all, fmt.Sprintf("{key: user, value: %q, hash_value: %t, %s}", value, hashed, limits.Draw(rt, "limit")))
		}
		return "descriptors: [" + strings.Join(all, ", ") + "]"
	}
	for _, value := range some("acme", "a*", "ac*", "*e") {
		descriptors = append(descriptors, fmt.Sprintf("{key: tenant, value: %q, %s}", value, users(limits.Draw(rt, "limit"))))
	}
	return append(descriptors, "{key: tenant, "+users(r.limit(100))+"}")
}

// smallestShare returns the smallest share that a key has had since rules began to count it. That is 0 if they may have
// begun in a version that was skipped.
func smallestShare(k quota.Key, adopted []*Adoption) int64 {
	smallest := quota.MaxTokens
	next := adopted[len(adopted)-1]
	for _, a := range slices.Backward(adopted) {
		_, l := a.Set.LimitOf(k)
		if l == nil && next.Version != a.Version+1 {
			return 0
		}
		if l == nil {
			break
		}
		smallest = min(smallest, l.StandingShare("eu", a.Shares).Burst)
		next = a
	}
	return smallest.Floor()
}

func (r *editedRegion) wantSmallestShares(rt *rapid.T, tenant string, adopted []*Adoption, isExact bool) {
	for _, user := range []string{"ann", "alan", "amy", "ben", "zoe"} {
		k, _, have := r.standing(tenant, user)
		if most := smallestShare(k, adopted); have > most || have < most && isExact {
			rt.Fatalf("%s has %d tokens, want %d: %+v", k, have, most, r.cur.history)
		}
	}
}

// No time passes between these edits. So a key has at most the smallest share that it has had, whichever versions the
// region skips, and whichever agents write and read. A key that no edit concerns keeps its whole share. Unless a record
// lacks its groups, each key has exactly its smallest share.
func TestRandomEditsBringNoTokensAndSpareBystanders(t *testing.T) {
	tenants := []string{"acme", "ace", "act", "ape", "apex", "base", "globex", "a" + strings.Repeat("e", 300)}
	rapid.Check(t, func(rt *rapid.T) {
		r := newEditedRegion(t, rapid.SampledFrom(algorithms).Draw(rt, "algorithm"))
		mixed := rapid.Bool().Draw(rt, "mixed agents")
		isExact := !mixed
		var adopted []*Adoption
		var descriptors []string
		for step := range rapid.IntRange(3, 7).Draw(rt, "edits") {
			if step > 0 && rapid.IntRange(0, 3).Draw(rt, "skips") == 3 {
				r.publish(r.drawRules(rt)...)
			}
			if step == 0 || rapid.Bool().Draw(rt, "changes") {
				descriptors = r.drawRules(rt)
			}
			r.edit(descriptors...)
			if mixed && rapid.Bool().Draw(rt, "an old agent") {
				r.readWithoutGroups()
			}
			adopted = append(adopted, r.cur)
			for _, tenant := range tenants {
				r.wantSmallestShares(rt, tenant, adopted, isExact)
			}
			if k, share, have := r.standing("globex", "zoe"); !mixed && have != share {
				rt.Fatalf("the bystander %s has %d of %d tokens: %+v", k, have, share, r.cur.history)
			}
		}
	})
}

func TestAKeyThatMovesToAnEqualLimitKeepsItsShare(t *testing.T) {
	for _, algorithm := range algorithms {
		r := newEditedRegion(t, algorithm)
		const nested = "{key: tenant, descriptors: [{key: user, %s}, {key: user, value: 'a*', %s}]}"
		general := fmt.Sprintf(nested, r.limit(20), r.limit(400))
		r.edit(general)
		for range 3 {
			r.edit(general, r.tenant("value: acme,", 400))
			r.wantTokens("acme", 100)
			if _, _, have := r.standing("acme", "zoe"); have != 5 {
				t.Errorf("%s: a user whose share has grown has %d tokens, want 5", algorithm, have)
			}
		}
	}
}

func TestAHashedOverrideThatReturnsBringsNoTokens(t *testing.T) {
	r := newEditedRegion(t, "token_bucket")
	withAnn := func(requests int) string {
		const format = "{key: tenant, descriptors: [{key: user, %s}, {key: user, value: ann, hash_value: true, %s}]}"
		return fmt.Sprintf(format, r.limit(100), r.limit(requests))
	}
	r.edit(withAnn(20))
	r.edit(r.tenant("", 100))
	r.edit(r.tenant("", 100))
	r.edit(withAnn(400))
	r.wantTokens("globex", 5)
}

func TestAValueThatLeavesItsOwnRuleIsNewToAHashedPattern(t *testing.T) {
	r := newEditedRegion(t, "token_bucket")
	users := func(hashed bool, requests int, more string) string {
		const format = "{key: tenant, descriptors: [{key: user, value: '*n', hash_value: %t, %s}%s]}"
		return fmt.Sprintf(format, hashed, r.limit(requests), more)
	}
	ann := ", {key: user, value: ann, " + r.limit(20) + "}"
	r.edit(users(true, 100, ann))
	r.edit(users(false, 400, ann))
	r.edit(users(true, 400, ""))
	r.wantTokens("globex", 100)
}
