package activity

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

// firstDenied returns the descriptor at the top of `top --sort denied`.
func (l *leader) firstDenied() string {
	return l.Look(l.now, Question{Order: Denied, Limit: 1}).Keys[0].Descriptor
}

func TestDenialsSinceTheLastTickCountForTheOrder(t *testing.T) {
	l := start(t)
	l.pass(10, map[string][]quota.Usage{"eu": {used("shop|user=ann", 1, 0), used("shop|user=bob", 1, 0)}})

	l.now += quota.Second / 2
	l.Report(l.now, quota.SyncRequest{
		Region: "eu", Agent: "eu-1", Age: l.now.Duration(), Usage: []quota.Usage{used("shop|user=bob", 0, 35)},
	})

	if have := l.firstDenied(); have != "user=bob" {
		t.Errorf("have %s first, want the only key with denials", have)
	}
}

func TestANewKeyIsOrderedByItsDenialsAndNotByTheirRate(t *testing.T) {
	l := start(t)
	l.pass(50, map[string][]quota.Usage{"eu": {used("shop|user=ann", 1, 1)}})
	l.pass(5, map[string][]quota.Usage{"eu": {used("shop|user=bob", 1, 4)}})

	if have := l.firstDenied(); have != "user=ann" {
		t.Errorf("have %s first, want the key with 50 denials before that with 20", have)
	}
}
