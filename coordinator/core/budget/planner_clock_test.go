package budget

import (
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

func TestAJumpToTheEndOfAWindowChangesNoClosedPeriod(t *testing.T) {
	const ann = quota.Key("shop|user=ann")
	for _, formerUnit := range []string{"day", "month"} {
		w := newestWorld(t, limit(100, formerUnit, "algorithm: fixed_window"))
		w.edit(limit(100, "day", "algorithm: fixed_window"))
		jump := Command{Windows: windowsAt(w.books, began+9*day, nil)}
		jump.Now = jump.Windows[0].End - 1
		jump.Turn = rolloverAfterSkip(w.books, jump.Now, jump.Windows)
		w.hand((&usage.Check{Key: ann, Made: began + w.now}).Entry(tokens(60))) // it was on its way
		w.post(jump)
		seen := w.books.Usage(ann).Customer.Closed
		w.post(Command{Now: jump.Now + 1, Windows: windowsAt(w.books, jump.Now+1, nil)})
		closed := w.books.Usage(ann).Customer.Closed
		if len(seen) == 0 || !slices.Equal(closed[:len(seen)], seen) {
			t.Errorf("after a %s, %+v have become %+v", formerUnit, seen, closed)
		}
	}
}

func TestTheBooksKeepTimeForADayBesideWrongClocks(t *testing.T) {
	for name, tt := range map[string]struct{ leaderOff, agentsOff, gainPerMinute quota.Micros }{
		"the leader is far ahead, and runs fast": {leaderOff: 30 * day, gainPerMinute: quota.Second / 2},
		"the agents are far behind":              {agentsOff: -30 * day},
	} {
		books := newWorld(t, 1, limit(100, "day", "algorithm: fixed_window"), "eu").books
		c := clock{offset: began}
		for minute := range quota.Micros(24 * 60) {
			truth := began + minute*60*quota.Second
			now := truth - began + minute*tt.gainPerMinute
			c.observe(now, "eu", truth+tt.agentsOff, 0)
			post, _ := c.command(now, truth+tt.leaderOff, books)
			if ahead := post.Now - truth; ahead < 0 || ahead > usage.ClockSlack {
				t.Fatalf("%s: after %d minutes the books are %v ahead", name, minute, ahead.Duration())
			}
		}
	}
}

func TestAJumpBehindANewAnchorChangesNoClosedPeriod(t *testing.T) {
	const ann = quota.Key("shop|user=ann")
	w := newestWorld(t, limit(100, "week", "algorithm: fixed_window"))
	w.hand((&usage.Check{Key: ann, Made: began + w.now}).Entry(tokens(60)))
	soon := time.UnixMicro(int64(began)).UTC().Add(time.Minute)
	anchor := Change{Key: ann, Anchor: new(rules.DateOf(soon)), AnchorTime: rules.TimeOfDayOf(soon)}
	onItsWay := w.planner.Amend(w.now, began+w.now, w.books, &Amendment{At: began + w.now, Changes: []Change{anchor}})
	w.now += 17 * day
	jump, _ := w.planner.clock.command(w.now, began+w.now, w.books)
	jump.Turn = 0 // the leader need not know of the account either
	w.post(onItsWay)
	w.post(jump)
	seen := w.books.Usage(ann).Customer.Closed
	w.pass(2 * TickEvery)
	if closed := w.books.Usage(ann).Customer.Closed; len(seen) == 0 || !slices.Equal(closed, seen) {
		t.Errorf("%+v have become %+v", seen, closed)
	}
}

// The customer's periods end at 00:20. The books stand still from 00:10 until the end of the week, and the calendar is
// edited meanwhile.
func TestAJumpBehindAnEditChangesNoClosedPeriodThatEndsPastTheHour(t *testing.T) {
	const ann = quota.Key("shop|user=ann")
	const minute = 60 * quota.Second
	w := newestWorld(t, limit(100, "week", "algorithm: fixed_window"))
	advanceTo := func(at quota.Micros) {
		windows := windowsAt(w.books, at, nil)
		w.post(Command{Now: at, Windows: windows, Turn: rolloverAfterSkip(w.books, at, windows)})
	}
	midnight := began - began%day + 2*day
	billed := time.UnixMicro(int64(midnight + 20*minute)).UTC()
	anchor := Change{Key: ann, Anchor: new(rules.DateOf(billed)), AnchorTime: rules.TimeOfDayOf(billed)}
	w.post(w.planner.Amend(w.now, began+w.now, w.books, &Amendment{At: began + w.now, Changes: []Change{anchor}}))
	advanceTo(midnight + 10*minute)
	w.now = w.books.now - began
	w.hand((&usage.Check{Key: ann, Made: w.books.now}).Entry(tokens(60)))
	w.edit(limit(100, "week", "algorithm: fixed_window, time_zone: Africa/Abidjan"))

	advanceTo(midnight + 7*day - 1)
	seen := w.books.Usage(ann).Customer.Closed
	advanceTo(midnight + 7*day)
	if closed := w.books.Usage(ann).Customer.Closed; len(seen) == 0 || !slices.Equal(closed, seen) {
		t.Errorf("%+v have become %+v", seen, closed)
	}
}

func TestAfterARestoreNothingIsBookedUntilTheTimeIsConfirmed(t *testing.T) {
	w := newWorld(t, 1, limit(100, "day", "algorithm: fixed_window"), "ap", "eu", "sa", "us")
	w.post(Command{Now: began + w.now, Restored: true})
	wall := began + w.now + 20*quota.Second
	var c clock
	c.observe(0, "eu", wall, 0)
	if _, doubtful := c.command(0, wall, w.books); !doubtful {
		t.Error("one region of four can end the gap at the backup's time")
	}
	c.observe(0, "us", wall, 0)
	if post, doubtful := c.command(0, wall, w.books); doubtful || post.Now != wall {
		t.Errorf("with two regions: have time %d, doubtful %v; want %d", post.Now, doubtful, wall)
	}
}

func TestAFastLeaderClockDoesNotPostponeTheEndOfARestore(t *testing.T) {
	w := newWorld(t, 1, limit(100, "day", "algorithm: fixed_window"), "eu", "us")
	w.post(Command{Now: began + w.now, Restored: true})
	agents := began + w.now + 20*quota.Second
	var c clock
	c.observe(0, "eu", agents, 0)
	post, _ := c.command(0, agents+50*quota.Second, w.books)
	if ahead := post.Now - agents; ahead < 0 || ahead > clockReportDelay {
		t.Errorf("the restore ends %v after the agents' time, want at most a second", ahead.Duration())
	}
}

func TestAfterDowntimeTheLeaderTrustsTheRegionsOrItself(t *testing.T) {
	w := newestWorld(t, limit(100, "day", "algorithm: fixed_window"))
	stopped := w.books.now
	wall := stopped + 40*day
	for name, tt := range map[string]struct {
		region         quota.Micros
		trustsOwn      bool
		want           quota.Micros
		wantIsDoubtful bool
	}{
		"nobody has reported":    {want: stopped, wantIsDoubtful: true},
		"a region agrees":        {region: wall, want: wall},
		"a region disagrees":     {region: stopped + day, trustsOwn: true, want: stopped + day + usage.ClockSlack},
		"nobody reports in time": {trustsOwn: true, want: wall},
	} {
		p := NewPlanner()
		p.ObserveClock(0, &quota.SyncRequest{Region: "eu", Wall: tt.region})
		if tt.trustsOwn {
			p.TrustOwnClock()
		}
		if have, doubtful := p.Time(0, wall, w.books); have != tt.want || doubtful != tt.wantIsDoubtful {
			t.Errorf("%s: have %v after the stop, doubtful %t", name, (have - stopped).Duration(), doubtful)
		}
	}
}

func TestAnAgentThatFollowsTheLeadersClockDoesNotConfirmIt(t *testing.T) {
	w := newestWorld(t, limit(100, "day", "algorithm: fixed_window"))
	right := w.books.now
	ahead := right + 40*day
	p := NewPlanner()
	p.ObserveClock(0, &quota.SyncRequest{Region: "eu", Wall: right, Time: ahead})
	if post := p.Receive(0, ahead, w.books, "eu", &usage.Request{Wall: ahead}); post.Now != right+usage.ClockSlack {
		t.Errorf("the books are %v ahead", (post.Now - right).Duration())
	}
}

func TestARegionGetsAllHintsWhenItsClockIsSetBack(t *testing.T) {
	const second, start, month = quota.Second, 1_800_000_000 * quota.Second, 30 * 24 * 3600 * quota.Second
	p := NewPlanner()
	us := &peer{}
	p.regions["us"] = us
	for _, step := range []struct {
		name       string
		now, ahead quota.Micros
		want       bool
	}{
		{"the first report", 1 * second, 0, false},
		{"a slow report", 2 * second, -5 * second, false},
		{"the clock jumps ahead", 3 * second, month, false},
		{"it is corrected", 4 * second, 0, true},
		{"another agent is still ahead", 5 * second, month, false},
		{"it is corrected too", 6 * second, 0, false},
		{"the pause is over", 700 * second, 0, true},
		{"nothing has changed since", 1400 * second, 0, false},
	} {
		us.lastSeen = step.now
		us.lines[7].resendFrom = never
		p.clock.observe(step.now, "us", start+step.now+step.ahead, 0)
		p.resendAfterClockSteps(step.now)
		if have := us.lines[7].resendFrom <= 0; have != step.want {
			t.Errorf("%s: resends all is %t, want %t", step.name, have, step.want)
		}
	}
}
