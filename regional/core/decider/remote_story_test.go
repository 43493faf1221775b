package decider

import (
	"cmp"
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/transcript"
)

// The stories in testdata/remote show an agent's side of remote charges. Each user may make 10 requests a minute, and
// each organization 1,000 an hour. The region's shares are 3 and 300.
//
//	ask ann [org=acme] [cost=2] [times=3]   requests arrive, and are numbered
//	paid 4 5                                the leader answers their charges; likewise denied and declined
//	wait 4                                  the request waits for as long as it may
//	pay ann [cost=2]                        the leader asks this region to pay for another
//	bucket user=ann                         the region's tokens
//	advance 160ms                           time passes
func TestRemoteChargeStories(t *testing.T) {
	transcript.Test(t, "testdata/remote/*.txt", func(s *transcript.Story) func(transcript.Command) {
		return (&remoteStory{Story: s, w: newRemoteWorld(s, "")}).run
	})
}

type remoteStory struct {
	*transcript.Story
	w        *remoteWorld
	requests []*openRequest
}

func (s *remoteStory) run(c transcript.Command) {
	outcomes := []string{quota.ChargeDeclined: "declined", quota.ChargePaid: "paid", quota.ChargeDenied: "denied"}
	cost := cmp.Or(s.Number(c.Args["cost"]), 1)
	switch w := s.w; c.Words[0] {
	case "ask":
		ds := []enforce.Descriptor{d("user="+c.Word(1), cost)}
		if org := c.Args["org"]; org != "" {
			ds = append(ds, d("org="+org))
		}
		for range cmp.Or(s.Number(c.Args["times"]), 1) {
			r := w.begin(ds...)
			s.requests = append(s.requests, r)
			s.show(r)
		}
	case "paid", "denied", "declined":
		for _, number := range c.Words[1:] {
			r := s.requests[s.Number(number)-1]
			r.answer(quota.ChargeOutcome(slices.Index(outcomes, c.Words[0])))
			s.show(r)
		}
	case "wait":
		r := s.requests[s.Number(c.Word(1))-1]
		began := w.now
		r.finish()
		s.Say("%v pass", w.now-began)
		s.show(r)
	case "pay":
		res := w.payFor("user="+c.Word(1), cost)
		s.Say("%s: %v left, reserve %v", outcomes[res.Outcome], res.Bucket.Level, res.Bucket.Reserve)
	case "bucket":
		s.Say("%d tokens", w.takeBeside(c.Word(1), 0))
	case "advance":
		w.now += s.Duration(c.Word(1))
	default:
		s.Fatalf("unknown command %q", c.Line)
	}
	if len(s.w.counted) > 0 {
		s.Say("counted: %v", s.w.counted)
		s.w.counted = nil
	}
}

func (s *remoteStory) show(r *openRequest) {
	switch number := 1 + slices.Index(s.requests, r); {
	case r.wait != nil && r.wait.then == stageAwaitCharge:
		s.Say("%d waits for a remote charge of %v", number, r.charges[0].ID.Cost)
	case r.wait != nil:
		s.Say("%d waits for a lease", number)
	case r.Over:
		s.Say("%d is denied", number)
	default:
		s.Say("%d is admitted: %s", number, r.Statuses[0].Reason)
	}
}
