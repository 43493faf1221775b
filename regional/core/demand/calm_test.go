package demand

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

// patientVisit is a request that empties a share of one token.
var patientVisit = Observation{Key: "ann", Cost: quota.Token, Admitted: true, Burst: quota.Token, At: 7, Patient: true}

func TestWhichObservationsAreCalm(t *testing.T) {
	for _, tt := range []struct {
		reason string
		change func(*Observation)
		isCalm bool
	}{
		{"a visit", func(*Observation) {}, true},
		{"a little of a large share", func(o *Observation) { o.Level, o.Burst = quota.Whole(990), quota.Whole(1000) }, true},
		{"much of a large share", func(o *Observation) { o.Level, o.Burst = quota.Whole(600), quota.Whole(1000) }, false},
		{"a short deadline", func(o *Observation) { o.Patient = false }, false},
		{"the key has charged or paid", func(o *Observation) { o.ChargedRemotely = true }, false},
		{"a denial", func(o *Observation) { o.Admitted = false }, false},
		{"a lease", func(o *Observation) { o.Epoch = 1 }, false},
		{"a debt", func(o *Observation) { o.Level = -1 }, false},
		{"an outage", func(o *Observation) { o.Blind = true }, false},
	} {
		wake := make(chan struct{}, 1)
		tracker := New(Config{Wake: wake})
		o := patientVisit
		tt.change(&o)
		urgent := tracker.Observe(o)
		woken := len(wake) > 0
		if tracker.Pressing() == tt.isCalm || woken == tt.isCalm || urgent && tt.isCalm {
			t.Errorf("%s: have pressing %v, woken %v, urgent %v", tt.reason, tracker.Pressing(), woken, urgent)
		}
	}
}

func TestACalmKeyIsReportedOnceWithItsLevel(t *testing.T) {
	tracker := New(Config{})
	tracker.Observe(patientVisit)
	have := tracker.Collect(0)
	want := quota.Usage{Key: "ann", Admitted: quota.Token, Largest: quota.Token, Burst: quota.Token, At: 7, Patient: true}
	if len(have) != 1 || have[0] != want {
		t.Errorf("have %+v, want %+v", have, want)
	}
	if have := tracker.Collect(60 * quota.Second); len(have) != 0 {
		t.Errorf("have %+v, want no last report", have)
	}
}

func TestManyCalmKeysPressUntilAllAreReported(t *testing.T) {
	tracker := New(Config{MaxReport: 100})
	for i := range 101 {
		o := patientVisit
		o.Key = quota.Key(fmt.Sprint(i))
		tracker.Observe(o)
	}
	reported := 0
	for tracker.Pressing() {
		reported += len(tracker.Collect(quota.Second))
	}
	tracker.Observe(patientVisit)
	if reported != 101 || tracker.Pressing() {
		t.Errorf("%d keys are reported, and the next visit presses: %v", reported, tracker.Pressing())
	}
}

func TestOneHastyRequestMarksItsReport(t *testing.T) {
	tracker := New(Config{})
	collect := func(reason string, want bool) []quota.Usage {
		t.Helper()
		have := tracker.Collect(quota.Second)
		if len(have) != 1 || have[0].Patient != want {
			t.Errorf("%s: have %+v, want patient %v", reason, have, want)
		}
		return have
	}
	hasty := patientVisit
	hasty.Patient = false
	tracker.Observe(hasty)
	tracker.Observe(patientVisit)
	tracker.Return(collect("mixed requests", false))
	tracker.Observe(patientVisit)
	collect("after a failed sync", false)

	tracker.Observe(patientVisit)
	tracker.Return(collect("the next window", true))
	collect("that one after a failed sync", true)
}
