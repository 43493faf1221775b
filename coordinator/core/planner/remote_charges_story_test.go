package planner

import (
	"cmp"
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/transcript"
)

// The stories in testdata/remote show the leader's side of remote charges, for one key. The regions us, eu and ap are
// 40, 160 and 240 ms away. After each command, they print what the leader commits and sends.
//
//	limit 10 minute        the rules
//	charge ap [times=5]    the region's bucket is empty, and it makes remote charges for one token
//	paid us level=2        the region answers its oldest charge; likewise denied and declined
//	advance 200ms          time passes
func TestRemoteChargeStories(t *testing.T) {
	transcript.Test(t, "testdata/remote/*.txt", func(s *transcript.Story) func(transcript.Command) {
		return (&chargeStory{Story: s, asked: map[string][]quota.ChargeID{}}).run
	})
}

var outcomeNames = []string{
	quota.ChargeDeclined: "declined", quota.ChargePaid: "paid", quota.ChargeDenied: "denied", quota.ChargeWaived: "waived",
	quota.ChargeApproved: "approved", quota.ChargeDebited: "debited",
}

type chargeStory struct {
	*transcript.Story
	d     *chargeDesk
	asked map[string][]quota.ChargeID // by region, not yet answered
}

func (s *chargeStory) run(c transcript.Command) {
	switch region := c.Word(1); c.Words[0] {
	case "limit":
		requests := int(s.Number(c.Word(1)))
		s.d = newChargeDesk(s.T, document(requests, c.Word(2), requests, "0.9"))
	case "charge":
		for range cmp.Or(s.Number(c.Args["times"]), 1) {
			s.d.charge(region)
		}
	case "paid", "denied", "declined":
		if len(s.asked[region]) == 0 {
			s.Fatalf("%s: the region was not asked", c.Line)
		}
		res := quota.ChargeResult{
			ID: s.asked[region][0], Outcome: quota.ChargeOutcome(slices.Index(outcomeNames, c.Words[0])),
			Bucket: s.d.bucket(region, s.Number(c.Args["level"])),
		}
		s.asked[region] = s.asked[region][1:]
		s.d.send(region, quota.RemoteCharges{Results: []quota.ChargeResult{res}})
	case "advance":
		s.d.wait(s.Duration(c.Word(1)))
	default:
		s.Fatalf("unknown command %q", c.Line)
	}
	s.d.round()
	s.show()
}

func (s *chargeStory) show() {
	for _, op := range s.d.ops {
		if spend, ok := op.(ledger.Spend); ok {
			s.Say("log: the pool pays %v", spend.Tokens)
		} else {
			s.Say("log: %T", op)
		}
	}
	s.d.ops = nil
	for _, p := range s.d.term.Push(s.d.at(), s.d.l) {
		for _, c := range p.Remote.Charges {
			s.asked[p.Region] = append(s.asked[p.Region], c.ID)
			s.Say("to %s: pay %v within %v", p.Region, c.ID.Cost, c.Within.Round(time.Millisecond))
		}
		for _, res := range p.Remote.Results {
			s.Say("to %s: charge %d is %s", p.Region, res.ID.Number, outcomeNames[res.Outcome])
		}
	}
}
