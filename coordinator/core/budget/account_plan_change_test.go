package budget

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/sim/check/bookkeeper"
)

// shopper plays Ann's purchases of soldPlans on the books, and with the book-keeper. Each step is reported at once.
type shopper struct {
	*history
	// jobs are those that run, the oldest first.
	jobs []runningJob
}

type runningJob struct {
	check usage.Check
	kept  bookkeeper.Job
}

func newShopper(t *testing.T, cluster quota.ClusterVersion) *shopper {
	return &shopper{history: newStays(t, cluster).history}
}

// play takes steps like these, separated by commas:
//
//	set pro      a command; "renew pro" also closes the period, and "renew" only does that
//	use pro 30   a request with its cost
//	start pro    a reservation; "finish 30" settles the oldest one
//	wait 2h      time passes; each step also takes a second
//	credit 5     a top-up
func (s *shopper) play(steps string) {
	for step := range strings.SplitSeq(steps, ", ") {
		s.note(step)
		s.wait(time.Second)
		words := strings.Fields(step)
		amount, _ := strconv.Atoi(words[len(words)-1])
		switch words[0] {
		case "set":
			s.commit(s.command(words[1]))
		case "renew":
			s.renew(words[1:])
		case "use":
			a := s.askUnder(words[1], amount)
			s.bookEntry(a.Entry(a.Cost))
			s.keeper.Call(soldPlan(words[1]), int64(amount), s.isInFirstHour())
		case "start":
			s.startJob(words[1])
		case "finish":
			s.finishJob(amount)
		case "credit":
			s.commit(Change{Key: annsCounter, ID: fmt.Sprint(s.now), TopUp: tokens(amount)})
			s.keeper.TopUp(int64(amount))
		case "wait":
			d, _ := time.ParseDuration(words[1])
			s.wait(d)
		}
	}
}

func (s *shopper) wait(d time.Duration) {
	s.now += quota.MicrosOf(d)
	s.post(Command{Now: began + s.now})
	s.books.absences = nil // the jump stands for time with a leader, in which the region has reported
	s.keeper.Wait(d)
}

// commit bypasses the planner, which would take the region for absent, and so all its settlements for late.
func (s *shopper) commit(c Change) {
	s.post(Command{Now: began + s.now, Amendment: &Amendment{Changes: []Change{c}}})
	s.reload()
}

func (s *shopper) isInFirstHour() bool { return began+s.now < s.start+firstHour }

// command tells the book-keeper of a new plan, and returns the change that tells the books.
func (s *shopper) command(plan string) Change {
	s.keeper.SetPlan(soldPlan(plan), s.isInFirstHour())
	a := s.askUnder(plan, 1)
	return Change{Key: annsCounter, Chosen: a.Chosen, Plan: a.Plan}
}

func (s *shopper) renew(plan []string) {
	s.want = append(s.want, s.keeper.Close())
	s.start = began + s.now
	c := Change{Key: annsCounter}
	if len(plan) > 0 {
		c = s.command(plan[0])
	}
	c.Renewal = fmt.Sprint(s.now)
	s.commit(c)
	s.noteClosed()
}

func (s *shopper) startJob(plan string) {
	a := s.askUnder(plan, 1)
	request := a.Entry(0)
	request.Latest = a.Made
	s.bookEntry(request)
	s.jobs = append(s.jobs, runningJob{a, s.keeper.Start(soldPlan(plan), s.isInFirstHour())})
}

func (s *shopper) finishJob(cost int) {
	job := s.jobs[0]
	s.jobs = s.jobs[1:]
	settlement := job.check.Entry(tokens(cost))
	settlement.Latest = 0
	settlement.Netted = settlement.Made
	s.bookEntry(settlement)
	s.keeper.Finish(job.kept, int64(cost))
}

// lastLine closes the period, and returns its line like "free: 5 included, 20 over under pro".
func (s *shopper) lastLine() string {
	s.play("renew")
	l := s.have[len(s.have)-1]
	text := fmt.Sprintf("%s: %d included, %d over", l.Plan, l.Included, l.Overage)
	if l.OveragePlan != "" {
		text += " under " + l.OveragePlan
	}
	return text
}

// Free includes 10, Pro 40 and Max 90. old is the line at cluster version 16, if it differs.
func TestBuyingDowngradingAndLeaving(t *testing.T) {
	for name, tc := range map[string]struct{ steps, want, old string }{
		"a downgrade keeps the plan that was paid for": {
			"set max, wait 48h, set pro, use pro 60", "max: 60 included, 0 over", "pro: 40 included, 20 over"},
		"also if a request comes before the command": {
			"set max, wait 48h, use pro 60, set pro", "max: 60 included, 0 over", "pro: 40 included, 20 over"},
		"a request alone dates no earlier plan": {"set max, wait 48h, use pro 60", "pro: 40 included, 20 over", ""},
		"a downgrade in the first hour":         {"set max, wait 50m, set pro, use pro 60", "pro: 40 included, 20 over", ""},

		"a stale request undoes no cancellation": {
			"set max, renew free, use max 5, renew", "free: 0 included, 0 over", "max: 0 included, 0 over"},
		"nor if a request came before the command": {
			"set max, renew, use free 1, set free, use max 5, renew", "free: 0 included, 0 over", "max: 0 included, 0 over"},
		"nor if it comes after the first hour": {
			"set max, wait 50m, set free, wait 50m, use max 5", "free: 5 included, 0 over", "max: 5 included, 0 over"},
		"a later request does":   {"set max, renew free, wait 1h, use max 5, renew", "max: 0 included, 0 over", ""},
		"a third plan is served": {"set max, renew free, use pro 5, renew", "pro: 0 included, 0 over", ""},

		"a job outlasts a cancellation": {
			"use max 100, start max, renew free, finish 30", "free: 0 included, 30 over under max", "free: 30 included, 0 over"},
		"a job that is larger than its plan": {
			"use pro 30, start pro, renew free, finish 50", "free: 10 included, 40 over under pro", "pro: 40 included, 10 over"},
		"two jobs share the room": {
			"use max 80, start max, start max, renew free, finish 8, finish 8",
			"free: 10 included, 6 over under max", "free: 16 included, 0 over"},
		"pay-as-you-go": {
			"start payg, renew free, use free 2, finish 30",
			"free: 2 included, 30 over under payg", "payg: 2 included, 30 over"},
		"credit pays first": {
			"use max 90, start max, renew free, credit 25, finish 30",
			"free: 0 included, 5 over under max", "free: 30 included, 0 over"},
		"the larger excess names the price": {
			"use max 90, start max, renew pro, finish 2, use pro 50", "pro: 40 included, 12 over", "pro: 42 included, 10 over"},
		"a free job outlasts a purchase": {
			"start free, renew pro, finish 9, use pro 40", "pro: 49 included, 0 over", "pro: 40 included, 9 over"},
		"each job has the price of its own plan": {
			"use max 90, start free, start max, renew pro, finish 4, finish 6",
			"pro: 4 included, 6 over under max", "pro: 10 included, 0 over"},
		"an upgrade includes the rest": {"use pro 40, start pro, renew max, finish 30", "max: 30 included, 0 over", ""},
		"a steady customer":            {"use pro 40, start pro, renew, finish 30", "pro: 30 included, 0 over", ""},
	} {
		s := newShopper(t, quota.NewestVersion)
		s.play(tc.steps)
		if have := s.lastLine(); have != tc.want || !slices.Equal(s.have, s.want) {
			t.Errorf("%s: have %q, want %q\nthe books have       %+v\nand the book-keeper %+v",
				name, have, tc.want, s.have, s.want)
		}
		s = newShopper(t, quota.SettlementVersion)
		s.play(tc.steps)
		if have, want := s.lastLine(), cmp.Or(tc.old, tc.want); have != want {
			t.Errorf("%s, at version 16: have %q, want %q", name, have, want)
		}
	}
}

func TestEveryShopperGetsTheBookKeepersLines(t *testing.T) {
	for seed := range uint64(3 * *worlds) {
		r := rand.New(rand.NewPCG(seed, 175))
		s := newShopper(t, quota.NewestVersion)
		plans := []string{"free", "payg", "pro", "max", "business"}
		plans = slices.Delete(plans, int(seed%5), int(seed%5)+1) // the books keep four limits apart
		for range 25 {
			plan := plans[r.IntN(len(plans))]
			cost := fmt.Sprint(" ", 1+r.IntN(60))
			steps := []string{
				"set " + plan, "renew " + plan, "use " + plan + cost, "use " + plan + cost, "start " + plan,
				"start " + plan, "wait 25m", "wait 25m", "wait 2h", "credit" + cost,
			}
			if len(s.jobs) > 0 {
				steps = append(steps, "finish"+cost, "finish"+cost)
			}
			step := steps[r.IntN(len(steps))]
			if len(s.have) > 3 && strings.HasPrefix(step, "renew") {
				break // the books keep a period without amounts only until three others have followed it
			}
			s.play(step)
		}
		if s.play("renew"); !slices.Equal(s.have, s.want) {
			s.fail(seed)
		}
	}
}

func TestACommandThatChangesThePlanIsAnEdit(t *testing.T) {
	for cluster, want := range map[quota.ClusterVersion][]string{
		quota.NewestVersion: {"max", "pro", "free"}, quota.SettlementVersion: nil,
	} {
		s := newShopper(t, cluster)
		before := s.books.Usage(annsCounter).Customer.Record
		s.play("set max, set max, set pro, use free 1, set free, set free")
		after := s.books.Usage(annsCounter).Customer.Record
		var have []string
		for _, e := range after.Edits[len(before.Edits):] {
			have = append(have, e.Plan)
		}
		if !slices.Equal(have, want) || after.Version != before.Version+uint64(len(want)) {
			t.Errorf("version %d: have the edits %q and the version %d, want %q", cluster, have, after.Version, want)
		}
		stale := s.command("max")
		stale.Version = &before.Version
		if err := s.amend(stale); errors.Is(err, ErrRecordVersion) != (want != nil) {
			t.Errorf("version %d: a stale change returns %v", cluster, err)
		}
	}
}

func TestABackupKeepsACommandAndAnOutlastingJob(t *testing.T) {
	s := newShopper(t, quota.NewestVersion)
	s.play("use max 90, start max, renew free, finish 30")
	backup := s.backup()
	if have := backup.Needs(); have != quota.CommandsVersion {
		t.Errorf("the backup needs version %d", have)
	}
	s.restore(backup)
	s.play("use max 1")
	if have, want := s.lastLine(), "free: 1 included, 30 over under max"; have != want {
		t.Errorf("have %q, want %q", have, want)
	}
}
