package world

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/sim/internal/tolerance"
	"github.com/quorate/quorate/sim/transcript"
)

var standingShare = regexp.MustCompile(`standing_share: [0-9.]+, `)

// Stories of edits say what customers have left after each step, in all regions together. Bob uses his limit, and ann
// does not.
//
//	limit N/UNIT [algorithm=] [share=]  the first rule, in the regions eu and us
//	use REGION N                        bob makes requests with this cost together, if they are admitted
//	ask REGION N                        bob makes one request with this cost
//	return REGION N                     bob gets back what he has not needed
//	rule N                              the limit of the rule changes
//	key NAME                            the rule is for another key, as after a typing error
//	bob N                               bob has a limit of his own; 0 ends it
//	carol N                             carol has a rule of her own; 0 removes it
//	plan N [rule=]                      bob has a rule of his own; 0 removes it. The same edit can change the general rule
//	share S                             the standing_share of the rules changes
//	forgive bob                         what he has used is forgiven
//	lose REGION                         its Redis loses all data
//	cut REGION DURATION [in=]           it reaches no coordinator for so long, from now or from a later time
//	outage REGION DURATION [in=]        its Redis does not answer
//	kill REGION [in=]                   one of its agents crashes and starts again
//	elect [in=]                         another coordinator leads
//	wait DURATION
//	used                                says what was admitted so far, and takes no time
//
// The first command also takes regions=A,B and agents=N. Five seconds pass after each command, and use takes five more.
func TestEdits(t *testing.T) {
	transcript.Test(t, "testdata/edits/*.txt", func(s *transcript.Story) func(transcript.Command) {
		e := &edits{Story: s, name: "customer"}
		return e.run
	})
}

// In a fixed window, nobody ever has more than its highest limit, whatever was edited before. And nobody misses more than a
// tenth of that.
func TestWindowsAfterAnyEdits(t *testing.T) {
	for seed := range uint64(12) {
		r := rand.New(rand.NewPCG(seed, 0))
		e := &edits{Story: &transcript.Story{T: t}, name: "customer"}
		var story []string
		do := func(format string, args ...any) {
			line := fmt.Sprintf(format, args...)
			story = append(story, line)
			e.run(transcript.Command{Line: line, Words: strings.Fields(line), Args: map[string]string{"algorithm": "fixed_window"}})
		}
		sizes := []uint64{100, 1000, 3000, 10_000}
		do("limit %d/%s", sizes[r.IntN(4)], []string{"month", "hour"}[seed%2])
		highest, own, earlier := e.limit, uint64(0), quota.Tokens(0)
		for range 8 {
			switch n := sizes[r.IntN(4)]; r.IntN(9) {
			case 5: // the standing shares, so that the coordinators do not hear of it
				do("use us %d", e.limit/20)
				do("use eu %d", e.limit/20)
			case 0, 1:
				do("rule %d", n)
			case 2:
				do("use %s %d", []string{"us", "eu"}[r.IntN(2)], n/uint64(1+r.IntN(10)))
			case 3:
				own = n
				do("bob %d", own)
			case 4:
				own = 0
				do("bob 0")
			case 7, 8:
				do("wait 2m") // the regions release their leases
				do("return %s %d", []string{"us", "eu"}[r.IntN(2)], n/uint64(1+r.IntN(10)))
			case 6:
				do("wait 1h")
				if e.unit == "hour" { // the next window
					highest, earlier = max(e.limit, own), e.used()
				}
			}
			highest = max(highest, e.limit, own)
			used := e.used() - earlier
			if have := used.Floor() + e.left(0); have > int64(highest) {
				t.Fatalf("seed %d: bob has used %v and has %d, together more than %d:\n%s", seed, used, e.left(0), highest, strings.Join(story, "\n"))
			}
			now := int64(e.limit)
			if own > 0 {
				now = int64(own)
			}
			least := now - (used + e.returned).Floor() - int64(highest)/10 // a lower limit loses what was returned
			if e.left(0) < least {
				do("wait 1m") // a region gives back what it does not need
			}
			if have := e.left(0); have < least {
				t.Fatalf("seed %d: bob has used %v of %d, and has only %d:\n%s", seed, used, now, have, strings.Join(story, "\n"))
			}
			if have := e.left(1); have < int64(e.limit)*4/5 {
				t.Fatalf("seed %d: ann has %d of %d:\n%s", seed, have, e.limit, strings.Join(story, "\n"))
			}
		}
	}
}

// When a bucket is lowered, a customer has at least the new limit minus what he has used, and no more than he had.
func TestWhatALoweredBucketLeaves(t *testing.T) {
	for seed := range uint64(40) {
		r := rand.New(rand.NewPCG(seed, 2))
		e := &edits{Story: &transcript.Story{T: t}, name: "customer"}
		do := func(format string, args ...any) {
			line := fmt.Sprintf(format, args...)
			e.run(transcript.Command{Line: line, Words: strings.Fields(line)})
		}
		do("limit 10000/month")
		for range r.IntN(4) {
			do("use %s %d", []string{"us", "eu"}[r.IntN(2)], 1+r.IntN(3000))
		}
		had, lower := e.left(0), 1+r.Int64N(9999)
		do("rule %d", lower)
		const rounding = 1 // the refill of some seconds, and parts of tokens
		if have, used := e.left(0), e.used().Floor(); have < lower-used-rounding || have > min(had+rounding, lower) {
			t.Errorf("seed %d: bob has used %d and had %d. With a limit of %d he has %d", seed, used, had, lower, have)
		}
	}
}

// A customer moves between rules while these are raised and lowered. He never has more than the highest limit.
func TestACustomerWhoChangesRulesGetsNoMore(t *testing.T) {
	seeds := uint64(40)
	if os.Getenv("QUORATE_LONG") != "" {
		seeds = 3000
	}
	for seed := range seeds {
		r := rand.New(rand.NewPCG(seed, 1))
		e := &edits{Story: &transcript.Story{T: t}, name: "customer"}
		args := map[string]string{"algorithm": []string{"token_bucket", "fixed_window"}[seed%2]}
		var story []string
		do := func(format string, values ...any) {
			line := fmt.Sprintf(format, values...)
			story = append(story, line+" rule="+args["rule"])
			e.run(transcript.Command{Line: line, Words: strings.Fields(line), Args: args})
		}
		size := func() uint64 { return []uint64{1000, 3000, 10_000}[r.IntN(3)] }
		do("limit %d/month", size())
		highest := e.limit
		for range 10 {
			switch region := []string{"us", "eu"}[r.IntN(2)]; r.IntN(9) {
			case 0, 1:
				do("rule %d", size())
			case 2, 3:
				args["rule"] = fmt.Sprint([]uint64{e.limit, size()}[r.IntN(2)])
				do("plan %d", size()*r.Uint64N(2))
			case 4: // too little for an account
				do("ask us %d", cmp.Or(e.plan, e.limit)/50)
				do("ask eu %d", cmp.Or(e.plan, e.limit)/50)
			case 5:
				do("ask %s %d", region, size()/5)
			case 6:
				e.w.request(e.w.region(region), 1, uint32(e.limit/5), "") // the ledger hears of the window
				do("wait 1s")
			case 7:
				do("share %g", []float64{0.1, 0.5, 0.9}[r.IntN(3)])
			case 8:
				do("bob %d", size())
				highest = 10_000
				do("bob 0")
			}
			highest = max(highest, e.limit, e.plan)
			if have := e.used().Floor() + e.left(0); have > int64(highest)+1 { // a month refills a token in four minutes
				t.Fatalf("seed %d: bob has used %v and has %d, together more than %d:\n%s", seed, e.used(), e.left(0), highest, strings.Join(story, "\n"))
			}
		}
	}
}

// One customer who has used up a sliding window does not keep the rules from a region whose share grows.
func TestAFullWindowDelaysNoRules(t *testing.T) {
	e := &edits{Story: &transcript.Story{T: t}, name: "customer"}
	for _, line := range []string{"limit 1000/hour", "use us 1000"} {
		e.run(transcript.Command{Line: line, Words: strings.Fields(line), Args: map[string]string{"algorithm": "sliding_window_log"}})
	}
	e.edit(ledger.AddRegion{Region: "eu", Weight: 4})
	e.pass(30 * quota.Second)
	for _, r := range e.w.truth.Regions() {
		if newest := e.w.truth.Current().Version; r.Confirmed != newest {
			t.Errorf("%s has adopted configuration %d and not %d", r.Name, r.Confirmed, newest)
		}
	}
}

type edits struct {
	*transcript.Story
	w           *World
	limit       uint64
	name        string // of the key in the rule
	unit, quota string
	carol, plan uint64
	returned    quota.Tokens
}

func (e *edits) run(c transcript.Command) {
	switch c.Words[0] {
	case "limit":
		if _, err := fmt.Sscanf(c.Words[1], "%d/%s", &e.limit, &e.unit); err != nil {
			e.Fatal(err)
		}
		for _, setting := range [][2]string{{"algorithm", c.Args["algorithm"]}, {"standing_share", c.Args["share"]}} {
			if setting[1] != "" {
				e.quota += setting[0] + ": " + setting[1] + ", "
			}
		}
		if e.unit == "day" || e.unit == "month" { // otherwise it would be a budget, which has no leases
			e.quota += "on_disconnect: hold, "
		}
		e.begin(strings.Split(cmp.Or(c.Args["regions"], "eu,us"), ","), int(e.Number(cmp.Or(c.Args["agents"], "1"))))
	case "use":
		n := e.Number(c.Words[2])
		for part := uint64(1); part <= 50; part++ {
			if hits := uint32(n*part/50 - n*(part-1)/50); hits > 0 {
				e.w.request(e.w.region(c.Words[1]), 0, hits, "")
			}
			e.pass(quota.Second / 10)
		}
	case "ask":
		e.w.request(e.w.region(c.Words[1]), 0, uint32(e.Number(c.Words[2])), "")
	case "return":
		_, k := e.key(0)
		r := e.w.region(c.Words[1])
		adoption := r.adoption()
		st := adoption.StandingAt(k, r.time(), r.agents[0].wall())
		before, _ := r.store.Read(k)
		r.store.Take(r.time(), []bucket.Ask{{Key: k, Cost: -quota.Whole(e.Number(c.Words[2])), Standing: st}})
		after, _ := r.store.Read(k)
		e.returned += before.Spent - after.Spent
	case "rule":
		e.limit = e.Number(c.Words[1])
		e.edit(ledger.SetRules{Sources: e.rules()})
	case "key":
		e.name = c.Words[1]
		e.edit(ledger.SetRules{Sources: e.rules()})
		if e.name != "customer" {
			e.pass(5 * quota.Second)
			e.Say("nobody is limited")
			return
		}
	case "carol":
		e.carol = e.Number(c.Words[1])
		e.edit(ledger.SetRules{Sources: e.rules()})
	case "plan":
		if e.plan = e.Number(c.Words[1]); c.Args["rule"] != "" {
			e.limit = e.Number(c.Args["rule"])
		}
		e.edit(ledger.SetRules{Sources: e.rules()})
	case "share":
		e.quota = standingShare.ReplaceAllString(e.quota, "") + "standing_share: " + c.Words[1] + ", "
		e.edit(ledger.SetRules{Sources: e.rules()})
	case "bob":
		n, k := e.Number(c.Words[1]), e.w.keys[0]
		one := []ledger.KeyLimit{{KeyLimit: quota.KeyLimit{Key: k.rule.SingleKey(k.Domain, k.Entries, 0), Per: k.first.Rate.Per, Requests: int64(n)}}}
		if n > 0 {
			e.edit(ledger.SetLimits{Set: one})
		} else {
			e.edit(ledger.SetLimits{Remove: one})
		}
	case "forgive":
		_, k := e.key(0)
		reset := quota.KeyLimit{Key: rules.Renamed(k, 0), Reset: e.w.truth.Current().Version + 1}
		e.edit(ledger.SetLimits{Set: []ledger.KeyLimit{{KeyLimit: reset}}})
	case "lose":
		e.w.region(c.Words[1]).reset(true)
	case "cut", "outage", "kill", "elect":
		e.w.loop.After(quota.MicrosOf(e.Duration(cmp.Or(c.Args["in"], "0s"))), func() { e.fail(c.Words) })
	case "used":
		e.Say("bob has used %d", e.used().Floor())
		return
	case "wait":
		e.pass(quota.MicrosOf(e.Duration(c.Words[1])))
	default:
		e.Fatalf("unknown command %s", c.Line)
	}
	e.pass(5 * quota.Second)
	e.Say("bob has %d, ann has %d", e.left(0), e.left(1))
}

// fail begins a failure.
func (e *edits) fail(words []string) {
	switch w := e.w; words[0] {
	case "cut":
		w.net.Cut(words[1], nodeName)
		w.tolerances.Happen(tolerance.Partition)
		w.loop.After(quota.MicrosOf(e.Duration(words[2])), func() { w.net.Heal(words[1], nodeName) })
	case "outage":
		w.region(words[1]).outage(quota.MicrosOf(e.Duration(words[2])), false)
	case "kill":
		w.region(words[1]).agents[0].kill()
	case "elect":
		w.elect()
	}
}

func (e *edits) rules() []quota.Source {
	text := fmt.Sprintf("domain: shop\ndescriptors:\n  - key: %s\n    rate_limit: {unit: %s, requests_per_unit: %d, quota: {%s}}\n", e.name, e.unit, e.limit, e.quota)
	if e.carol > 0 {
		text += fmt.Sprintf("  - key: customer\n    value: carol\n    rate_limit: {unit: %s, requests_per_unit: %d}\n", e.unit, e.carol)
	}
	if e.plan > 0 {
		text += fmt.Sprintf("  - key: %s\n    value: bob\n    rate_limit: {unit: %s, requests_per_unit: %d, quota: {%s}}\n", e.name, e.unit, e.plan, e.quota)
	}
	return []quota.Source{{Text: text}}
}

func (e *edits) begin(regions []string, agents int) {
	p := Plan{Name: "edits", Duration: 1, Timing: quota.DefaultTiming(), Rules: e.rules()}
	for _, r := range regions {
		p.Regions = append(p.Regions, Region{Name: r, Weight: 1, Agents: agents})
	}
	p.Faults.Network.Delay, p.Faults.Log.Commit = quota.Second/50, quota.Second/100
	for _, customer := range []string{"bob", "ann"} {
		p.Keys = append(p.Keys, Key{Domain: "shop", Entries: []rules.Entry{{Key: "customer", Value: customer}}})
	}
	var err error
	if e.w, err = newWorld(p, 1); err != nil {
		e.Fatal(err)
	}
	e.pass(10 * quota.Second)
}

func (e *edits) pass(d quota.Micros) { e.w.loop.Run(e.w.loop.Now() + d) }

func (e *edits) edit(op ledger.Op) {
	l := e.w.leaders[len(e.w.leaders)-1]
	l.propose([]ledger.Op{op}, func(errs []error) {
		if len(errs) != 1 || errs[0] != nil {
			e.Errorf("edit: %v", errs)
		}
		l.soon()
	})
}

// key returns a customer's limit, and the key under which it is counted now.
func (e *edits) key(customer int) (*rules.Limit, quota.Key) {
	id := e.w.keys[customer]
	rule := e.w.truth.Current().Rules().Match(id.Domain, id.Entries)
	l := &rule.Limits[0]
	if l.InFixedWindows() {
		return l, l.Renamed(rule.WindowKey(id.Domain, id.Entries, 0, l.WindowAt(unixZero+e.w.loop.Now())))
	}
	return l, l.Renamed(rule.Key(id.Domain, id.Entries, 0))
}

// used returns what was admitted of bob's requests, less what was returned.
func (e *edits) used() (sum quota.Tokens) {
	for _, n := range e.w.audit.keys[0].admitted {
		sum += n
	}
	return sum - e.returned
}

// left returns the whole tokens that a customer could spend.
func (e *edits) left(customer int) int64 {
	w := e.w
	_, k := e.key(customer)
	acct := w.truth.Account(k)
	if acct == nil {
		acct = w.truth.Opening(k)
	}
	sum := w.pool(acct) + w.overflow(acct, acct.Limit().Rate)
	for _, r := range w.regions {
		adoption := r.adoption()
		if adoption == nil {
			continue // its agent is starting
		}
		now := r.time()
		_, v := r.store.Take(now, []bucket.Ask{{Key: k, Standing: adoption.StandingAt(k, now, r.agents[0].wall())}})
		sum += v[0].Level
	}
	return sum.Floor()
}
