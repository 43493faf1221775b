// Invented customers below their limits, while nothing fails. customers_faults_test.go has the same with failures.

package faults

import (
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/live"
	"github.com/quorate/quorate/sim/workload"
)

// longWait lets requests wait for a first lease on a busy machine, too. The scenarios in sim/testdata/customers have the default.
const longWait = "cold_start_wait: 5s"

// tolerant returns the options of two regions in which a busy machine does not look like a failure of Redis or of
// the coordinators.
func tolerant() live.Options {
	return live.Options{Regions: twoRegions(), Timing: quota.DefaultTiming(), RedisTimeout: patientRedis}
}

// A page has more requests than the region's standing share of 45, and all of them are admitted.
func TestANewUserOpensAPage(t *testing.T) {
	t.Parallel()
	s := open(t, document(limited("page", 100, "minute", longWait), limited("day", 20, "day", longWait)), tolerant())
	s.admits("a page", s.user("page", "ann", 100, minute), "us", 60, 1)
	s.admits("a page that needs a whole day's limit", s.user("day", "ann", 20, day), "us", 20, 1)
}

// The first request of a team costs more than the region's standing share.
func TestAFirstRequestIsLarge(t *testing.T) {
	t.Parallel()
	s := open(t, document(limited("team", 400, "minute", longWait)), tolerant())
	s.admits("three quarters of the limit", s.user("team", "new", 400, minute), "us", 1, 300)
}

// Half of a daily budget is used in one region. The other half can be used in another one, to the last request.
func TestADailyBudgetGoesWhereItIsUsed(t *testing.T) {
	t.Parallel()
	s := open(t, document(limited("team", 100, "day", longWait)), tolerant())
	team := s.user("team", "one", 100, day)
	s.admits("half of the budget", team, "us", 50, 1)
	s.admits("the other half", team, "eu", 50, 1)
	s.denies("one more", team, "us")
}

// An operator lowers a daily limit to a tenth. A user who has never sent a request has the whole new limit.
func TestALoweredLimitIsThereForNewUsers(t *testing.T) {
	t.Parallel()
	s := open(t, document(limited("user", 100, "day", longWait)), tolerant())
	s.put(document(limited("user", 10, "day", longWait)))
	user := s.user("user", "new", 10, day)
	s.admits("the new limit", user, "eu", 10, 1)
	s.denies("one more", user, "eu")
}

// A customer has used up 100 a month, buys 1000 a month, and has 900 more at once.
func TestARaisedLimitIsThereAtOnce(t *testing.T) {
	t.Parallel()
	algorithms := []string{"fixed_window", "token_bucket"}
	plan := func(n int) string {
		var rules []string
		for _, a := range algorithms {
			rules = append(rules, limited(a, n, "month", longWait, "algorithm: "+a))
		}
		return document(rules...)
	}
	s := open(t, plan(100), tolerant())
	for _, a := range algorithms {
		s.admits(a+": the small plan", s.user(a, "ann", 100, month), "eu", 10, 10)
	}
	s.put(plan(1000))
	for _, a := range algorithms {
		ann := s.user(a, "ann", 1000, month)
		s.admits(a+": the difference", ann, "eu", 90, 10)
		s.denies(a+": one more", ann, "eu")
	}
}

// The same for a customer whom the regions have served from their standing shares, so that the coordinators have never heard of her.
func TestARaisedLimitIsThereForEverybody(t *testing.T) {
	t.Parallel()
	s := open(t, document(limited("user", 100, "month", longWait)), tolerant())
	s.admits("a little of the small plan", s.user("user", "ann", 100, month), "eu", 1, 10)
	s.put(document(limited("user", 1000, "month", longWait)))
	ann := s.user("user", "ann", 1000, month)
	s.admits("the rest of the large plan", ann, "eu", 98, 10)
	s.admits("up to its last token, which may still be on its way", ann, "us", 1, 9)
}

// Envoy waits for 20 ms, and the first lease takes longer. The agent answers in time, as on_cold_start says.
func TestACallerCannotWaitForTheFirstLease(t *testing.T) {
	t.Parallel()
	policy := func(name string) string {
		return limited(name, 100, "minute", longWait, "standing_share: 0", "on_cold_start: "+name)
	}
	far := tolerant()
	far.Delay = oneWay(75 * time.Millisecond)
	s := open(t, document(policy("admit"), policy("deny")), far)
	for name, want := range map[string]live.Counts{
		"admit": {Offered: quota.Token, Admitted: quota.Token},
		"deny":  {Offered: quota.Token, Denied: quota.Token},
	} {
		s.forSomeUser(name+": an answer in time", func(user string) error {
			tr := s.user(name, user, 100, minute)
			if have := s.send(live.LoadSpec{Region: "us", Track: tr, Cost: 1, Timeout: 20 * time.Millisecond}, 1); have != want {
				return fmt.Errorf("have %+v, want %+v", have, want)
			}
			return nil
		})
	}
}

// A client that asks in two regions in turn reads what is left in both together.
func TestRemainingIsOfTheWholeLimit(t *testing.T) {
	t.Parallel()
	s := open(t, document(limited("user", 1000, "day", longWait)), tolerant())
	left := 1000
	// ask makes one request. Remaining may be too high by late: requests of the other region that are not known yet.
	ask := func(region string, late int) error {
		header, err := s.check(region, "ann")
		left--
		s.must("a request below the limit", err)
		remaining := header.Get("X-RateLimit-Remaining")
		if have, err := strconv.Atoi(remaining); err != nil || have < left || have > left+late {
			return fmt.Errorf("%d are left, and %s says %q", left, region, remaining)
		}
		return nil
	}
	for i := range 6 {
		s.must("the first requests", ask(both[i%2], 3))
	}
	for _, region := range both {
		s.admits("300 tokens", s.user("user", "ann", 1000, day), region, 6, 50)
		left -= 300
	}
	for _, region := range both {
		s.until("a region has heard of the other one", patience, func() error {
			<-time.After(patience / 150) // so that the tokens last
			return ask(region, 10)
		})
	}
}

// limited is a rule of so many requests in a unit of time. The words are keys of its quota block.
func limited(key string, n int, unit string, words ...string) string {
	if !strings.Contains(strings.Join(words, ", "), "on_store_failure") {
		// The scenes audit the plain Bound, which the default widens when Redis is slow or away.
		words = append([]string{"on_store_failure: local"}, words...)
	}
	return fmt.Sprintf("- key: %s\n  rate_limit: {unit: %s, requests_per_unit: %d, quota: {%s}}\n", key, unit, n, strings.Join(words, ", "))
}

const minute, day, month = 60 * quota.Second, 86400 * quota.Second, 30 * 86400 * quota.Second

// user begins the audit of one user, who may make n requests per period.
func (s *scene) user(key, value string, n uint64, period quota.Micros) *live.Track {
	return s.Track(live.Identity{Domain: "shop", Entries: []rules.Entry{{Key: key, Value: value}}},
		quota.Capacity{Rate: quota.Rate{Tokens: quota.Whole(n), Per: period}, Burst: quota.Whole(n)})
}

// admits sends so many requests within 100 ms, and fails the test unless all are admitted.
func (s *scene) admits(what string, tr *live.Track, region string, requests int, cost uint32) {
	s.t.Helper()
	if c := s.send(live.LoadSpec{Region: region, Track: tr, Cost: cost, Timeout: patience}, requests); c.Admitted != c.Offered {
		s.t.Errorf("%s: have %+v, want all admitted", what, c)
	}
}

// denies sends one request, and fails the test unless it is denied.
func (s *scene) denies(what string, tr *live.Track, region string) {
	s.t.Helper()
	if c := s.send(live.LoadSpec{Region: region, Track: tr, Cost: 1, Timeout: patience}, 1); c.Denied != c.Offered {
		s.t.Errorf("%s: have %+v, want it denied", what, c)
	}
}

// send sends so many requests within 100 ms, and returns their results.
func (s *scene) send(spec live.LoadSpec, requests int) live.Counts {
	s.t.Helper()
	all, before := quota.Whole(uint64(requests)*uint64(spec.Cost)), spec.Track.Tally().Counts
	spec.Demand = workload.Burst(requests, 0, 100*time.Millisecond)
	load := s.load(spec)
	s.until("all requests are sent", patience, func() error {
		if sent := spec.Track.Tally().Counts.Offered - before.Offered; sent < all {
			return fmt.Errorf("have %v of %v", sent, all)
		}
		return nil
	})
	load.Stop()
	c := spec.Track.Tally().Counts
	return live.Counts{
		Offered: all, Admitted: c.Admitted - before.Admitted, Denied: c.Denied - before.Denied,
		Failed: c.Failed - before.Failed, Dropped: c.Dropped - before.Dropped,
	}
}

// check makes one request of a user over HTTP. It returns an error unless the request is admitted.
func (s *scene) check(region, user string) (http.Header, error) {
	answer, err := client.Get(fmt.Sprintf("http://%s/v1/check?domain=shop&user=%s", s.Region(region).Agent(0).HTTPAddr(), user))
	if err != nil {
		return nil, err
	}
	defer answer.Body.Close()
	body, err := io.ReadAll(answer.Body)
	if answer.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s", answer.Status, body)
	}
	return answer.Header, err
}

// callers is how many requests the client can make at a time without new connections.
const callers = 200

var client = &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: callers}, Timeout: patience}

// forSomeUser tries new users until one succeeds. It is for what depends on milliseconds: on a busy machine
// some users fail. So it finds only bugs that hit every user.
func (s *scene) forSomeUser(what string, try func(user string) error) {
	s.t.Helper()
	n := 0
	s.until(what, patience, func() error {
		n++
		return try(fmt.Sprint("user", n))
	})
}
