package decider

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
)

// groupRules has a rule of each kind in each quota group. Nothing refills a whole token during a test.
const groupRules = `domain: api
descriptors:
- key: backend_name
  descriptors:
  - key: model_name_override
    descriptors:
    - {key: bucket, quota_mode: true, rate_limit: {unit: hour, requests_per_unit: 5, quota: {standing_share: 1}}}
    - key: local
      quota_mode: true
      rate_limit: &local {unit: hour, requests_per_unit: 6, quota: {enforcement: local_first}}
    - key: window
      quota_mode: true
      rate_limit: {unit: hour, requests_per_unit: 7, quota: {algorithm: fixed_window, enforcement: per_region}}
    - key: slots
      quota_mode: true
      rate_limit: {unit: hour, requests_per_unit: 4, quota: {algorithm: sliding_window_log, enforcement: per_region}}
    - {key: budget, quota_mode: true, rate_limit: {unit: day, requests_per_unit: 8}}
    - key: plan
      quota_mode: true
      rate_limit: {unit: day, requests_per_unit: 9, quota: {algorithm: fixed_window, enforcement: local_first}}
    - {key: zero, quota_mode: true, rate_limit: {unit: hour, requests_per_unit: 0}}
    - {key: meter, quota_mode: true, rate_limit: {unit: day, quota: {meter: true}}}
    - {key: free, quota_mode: true, rate_limit: {unlimited: true}}
    - {key: trial, quota_mode: true, shadow_mode: true, rate_limit: {unit: day, requests_per_unit: 2}}
- {key: model_name_override, descriptors: [{key: local, quota_mode: true, rate_limit: *local}]}
- {key: local, quota_mode: true, rate_limit: *local}
- {key: free, quota_mode: true, rate_limit: {unlimited: true}}
- {key: user, rate_limit: {unit: hour, requests_per_unit: 40, quota: {enforcement: local_first}}}
`

var (
	modelLimits = map[string]int{
		"bucket": 5, "local": 6, "window": 7, "slots": 4, "budget": 8, "plan": 9, "zero": 0, "user": 40,
	}
	groupPrefixes = []string{
		"backend_name=east|model_name_override=large|", "backend_name=east|model_name_override=small|",
		"backend_name=west|model_name_override=large|",
	}
)

// member is a descriptor. Its prefix names its quota group, and is empty outside of one.
type member struct{ prefix, kind string }

func (m member) String() string { return m.prefix + m.kind + "=x" }

// groupModel is the rule of quota groups, with one counter for each descriptor.
type groupModel map[member]int

// decide returns whether a request is admitted, and charges it as its mode says.
func (used groupModel) decide(request []member, cost int, mode enforce.Mode) (isAdmitted bool) {
	costs := map[member]int{}
	for _, m := range request {
		costs[m] += cost
	}
	groupOf := func(m member) string {
		if m.prefix != "" {
			return m.prefix
		}
		return m.kind
	}
	isUsedUp := map[string]bool{} // has only the groups that count
	for m, cost := range costs {
		if limit, isLimited := modelLimits[m.kind]; isLimited {
			isUsedUp[groupOf(m)] = isUsedUp[groupOf(m)] || used[m]+cost > limit
		} else if m == (member{kind: "free"}) {
			isUsedUp["free"] = false
		} else if _, counts := isUsedUp[m.prefix]; m.kind == "trial" && !counts {
			isUsedUp[m.prefix] = false
		}
	}
	userDenies := isUsedUp["user"]
	delete(isUsedUp, "user")
	isAdmitted = !userDenies && (len(isUsedUp) == 0 || slices.Contains(slices.Collect(maps.Values(isUsedUp)), false))
	for m, cost := range costs {
		if mode == enforce.ConsumeOnly || mode == enforce.CheckAndConsume && isAdmitted && !isUsedUp[groupOf(m)] {
			used[m] += cost
		}
	}
	return isAdmitted
}

func randomMembers(r *rand.Rand, kinds []string) (request []member) {
	others := []member{{"", "user"}, {"", "user"}, {"", "local"}, {"", "free"}, {"model_name_override=large|", "local"}}
	for range 1 + r.IntN(5) {
		if r.IntN(5) == 0 {
			request = append(request, others[r.IntN(len(others))])
		} else {
			request = append(request, member{groupPrefixes[r.IntN(len(groupPrefixes))], kinds[r.IntN(len(kinds))]})
		}
	}
	return request
}

func TestQuotaGroupsAndModesAgreeWithTheirModel(t *testing.T) {
	kinds := []string{"bucket", "local", "window", "slots", "budget", "plan", "zero", "meter", "free", "trial", "unruled"}
	for seed := range uint64(200) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { compareWithGroupModel(t, seed, kinds, nil) })
	}
}

// These kinds have their whole limit in the memory of a region's only agent.
func TestQuotaGroupsAndModesAgreeWithTheirModelInAnOutage(t *testing.T) {
	kinds := []string{"local", "window", "slots", "zero", "meter", "free", "unruled"}
	for seed := range uint64(50) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { compareWithGroupModel(t, seed, kinds, enforce.ErrStoreDown) })
	}
}

func compareWithGroupModel(t *testing.T, seed uint64, kinds []string, storeError error) {
	r := rand.New(rand.NewPCG(seed, 160))
	w := newWorldOf(t, groupRules)
	w.fail = storeError
	model := groupModel{}
	modes := []enforce.Mode{0, 0, 0, 0, enforce.CheckOnly, enforce.CheckOnly, enforce.ConsumeOnly}
	var history []string
	for range 60 {
		members, cost, mode := randomMembers(r, kinds), 1+r.IntN(3), modes[r.IntN(len(modes))]
		history = append(history, fmt.Sprint("mode ", mode, " cost ", cost, members))
		req := enforce.Request{Domain: "api", Hits: uint32(cost), Mode: mode}
		for _, m := range members {
			req.Descriptors = append(req.Descriptors, d(m.String()))
		}
		have := w.decideRequest(req)
		if want := model.decide(members, cost, mode); have.Over == want && mode != enforce.ConsumeOnly {
			t.Fatalf("have %+v, want admitted %v, after\n%s", have, want, strings.Join(history, "\n"))
		}
	}
	for m, used := range model {
		if limit := modelLimits[m.kind]; limit > 0 {
			if have := w.decide(0, d(m.String(), 0)).Statuses[0].Remaining; int(have) != max(0, limit-used) {
				t.Errorf("%v has %d left, want %d", m, have, limit-used)
			}
		}
	}
	w.fail = nil
	w.book()
	for _, prefix := range groupPrefixes {
		for _, kind := range []string{"budget", "plan", "meter", "trial"} {
			m := member{prefix, kind}
			w.wantCounted(quota.Key("api|"+m.String()), int64(model[m]))
		}
	}
	if t.Failed() {
		t.Log(strings.Join(history, "\n"))
	}
}
