//go:build years && linux && amd64

package years

// outageAcrossPeriods partitions a region for three days, across the end of a month. All its usage must be billed, but
// what the plans have included may take neither credit nor the quota of a later period.
func outageAcrossPeriods(s *seller) {
	s.apply("outage", plan("daily", "day", "local_first"), plan("monthly", "month", "local_first"))
	customers := []struct {
		account
		// eachDay is spent on three days of the outage, and afterwards on the fourth, in another region.
		eachDay, afterwards int
		fromBalance         float64
	}{
		{account{"outage", "daily", "within"}, 600, planLimit, 0},
		{account{"outage", "daily", "above"}, 1500, planLimit, 3 * 500},
		{account{"outage", "monthly", "within"}, 400, planLimit - 400, 0},
	}
	s.travel(s.monthEnd().Add(businessHour - 2*day))
	for _, u := range customers {
		s.topUp(u.account, 9000)
	}
	s.trade()
	s.partition("ap")
	for range 3 {
		for _, u := range customers {
			s.wantAdmitted("ap", u.request(u.eachDay))
		}
		s.travel(s.tomorrow())
	}
	s.heal()
	for _, u := range customers {
		s.wantAdmitted("us", u.request(u.afterwards))
		s.flush()
		want := amounts{float64(3*u.eachDay + u.afterwards), u.fromBalance}
		if have := s.totalOf(u.account); have != want {
			s.errorf("%s: have %+v, want %+v", u.account, have, want)
		}
	}
}

// absentRegion stops a region's agent for a month, while the others trade.
func absentRegion(s *seller) {
	s.stopAgent("ap")
	for range 2 {
		s.travel(s.tomorrow().Add(15 * day))
		s.trade()
	}
	s.startAgents("ap")
}
