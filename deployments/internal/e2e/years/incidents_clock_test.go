//go:build years && linux && amd64

package years

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"sync"
	"time"
)

// clockGlitch puts the coordinators and most regions 40 days ahead for six seconds. No period may close, daily quotas
// must go on renewing, and a temporary limit must last as long as it was meant to.
func clockGlitch(s *seller) {
	s.apply("glitch", plan("daily", "day", "local_first"), "{key: rate, rate_limit: {unit: minute, requests_per_unit: 6}}")
	s.ctl("limits", "set", "--domain", "glitch", "rate=ann", "500/minute", "--for", "4d")
	hasLimit := func() bool { return strings.Contains(s.ctl("limits", "ls"), "rate=ann") }
	spent := account{"glitch", "daily", "ann"}
	s.wantAdmitted("eu", spent.request(planLimit))
	s.propagate()
	// Their Redis servers expire the receipts of recent calls, which looks like lost writes. The amounts must still match.
	s.excused = regexp.MustCompile(fmt.Sprintf(`^(us|ap) has dropped charges between %s\S+ and %[1]s`,
		s.now().Format(time.DateOnly)))
	for _, step := range []time.Duration{40 * day, -40 * day} {
		s.skew(step, "coordinators", "us", "ap")
		s.export(shop, "all") // all regions report their clocks
		time.Sleep(6 * time.Second)
	}
	s.trade()
	s.wantDenied("us", spent.request(1))
	s.wantDenied("ap", spent.request(1))
	for range 3 {
		s.travel(s.tomorrow())
		s.wantAdmitted("eu", account{"glitch", "daily", "bob"}.request(600))
	}
	if !hasLimit() {
		s.errorf("the temporary limit has ended early")
	}
	s.travel(s.tomorrow().Add(day))
	s.await("the temporary limit ends", func() error {
		if hasLimit() {
			return errors.New("it is still listed")
		}
		return nil
	})
}

// retryAfterAtMidnight sends customers who have spent their month to its end, while the leader's clock is two seconds
// behind. None may then be told to wait for another month.
func retryAfterAtMidnight(s *seller) {
	s.apply("retry", plan("strict", "month", "strict"), plan("local_first", "month", "local_first"))
	end := s.monthEnd()
	s.travel(end.Add(-time.Hour))
	everyClient := func(hits int, from time.Time) {
		var clients sync.WaitGroup
		for i := range 30 {
			a := account{"retry", []string{"strict", "local_first"}[i%2], fmt.Sprint("c", i)}
			clients.Go(func() {
				s.liveUntil(from.Add(time.Duration(i) * 150 * time.Millisecond))
				s.wantAdmitted(regionNames[i%3], a.request(hits))
			})
		}
		clients.Wait()
	}
	everyClient(planLimit, s.now())
	s.skew(-2*time.Second, "coordinators")
	s.travel(end.Add(-20 * time.Second))
	everyClient(1, end.Add(-3*time.Second))
	s.skew(2*time.Second, "coordinators")
}

// downtime turns everything off across the end of a month. The coordinators start first, and the billing system catches
// up at once. That must create no period that the customers did not have.
func downtime(s *seller) {
	s.apply("downtime", plan("customer", "month", "local_first"))
	end := s.monthEnd()
	s.travel(end.Add(businessHour - 2*day))
	ann := account{"downtime", "customer", "ann"}
	s.change("set", ann, object{"limit": 2000})
	s.trade()
	for name, r := range s.regions {
		s.stopAgent(name)
		r.redis.Stop(s.t)
	}
	for _, node := range s.nodes {
		node.Stop(s.t)
	}

	back := end.Add(day + businessHour)
	s.skipTo(back)
	for _, node := range s.nodes {
		node.Start(s.t)
	}
	s.ctl("cluster", "status", "--wait", "1m")
	calls := [][]string{
		{"customers", "renew", "--domain", "downtime", "customer=ann", "--id", "invoice-1"},
		{"customers", "set", "--domain", "downtime", "customer=new", "--anchor", back.Format(time.DateOnly)},
	}
	for _, args := range calls {
		_, _ = s.tryCtl(append(args, "--timeout", "5s")...) // it may be refused until the regions confirm the time
	}
	for _, r := range s.regions {
		r.redis.Start(s.t)
	}
	s.startAgents(regionNames...)
	for _, args := range calls {
		s.ctl(args...)
	}
	s.propagate()

	if have := s.periodsOf(ann); len(have) != 3 || !have[0].Period.End.Equal(end) || have[1].Period.End.Before(back) {
		s.errorf("ann has %v, want the old month, the days until the renewal, and a new month", have)
	}
	if have := s.periodsOf(account{"downtime", "customer", "new"}); len(have) != 1 {
		s.errorf("the new customer has %v, want one period", have)
	}
	s.await("the webhook has ann's two periods", func() error {
		if have := s.webhook.periods("downtime"); len(have) != 2 {
			return fmt.Errorf("have %v", have)
		}
		return nil
	})
}
