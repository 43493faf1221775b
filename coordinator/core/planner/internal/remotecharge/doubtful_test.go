package remotecharge

import (
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// onePayer is a key whose only bucket is in the named region.
type onePayer string

func (onePayer) MoveLeases(quota.Key) {}

func (p onePayer) View(quota.Key) View {
	full := Bucket{Region: string(p), Capacity: quota.Capacity{Burst: quota.Token}, Level: quota.Token}
	return View{Buckets: []Bucket{full}}
}

func TestAPayerThatDoesNotAnswerIsCountedOnce(t *testing.T) {
	for _, silent := range []onePayer{Pool, "us"} {
		r := NewRouter(1)
		c := quota.RemoteCharge{ID: quota.ChargeID{Key: "k", Cost: quota.Token}, Within: time.Second}
		r.Accept(1, Sender{Region: "eu"}, c)
		have := 0
		for now := quota.Micros(1); now < 10*quota.Second; now += 2 * quota.Second {
			r.RouteAll(now, silent)
			r.Committed(r.AppendSpends(nil, now), nil)
			have += r.TakeDoubtful()
		}
		if have != 1 {
			t.Errorf("payer %q: have %d doubtful payments, want 1", silent, have)
		}
	}
}

func (onePayer) Tally(string, quota.ChargeID) Tally { return nil }
