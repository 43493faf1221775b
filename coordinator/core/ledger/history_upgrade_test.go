package ledger

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestTheHistoryHasTheVersionsOfAnUpgrade(t *testing.T) {
	for _, tt := range []struct {
		reason, text string
		to           quota.ClusterVersion
		want         Versions
	}{
		{"they are stored", "in other words", quota.SettlementVersion, Versions{4, 16}},
		{"the text is not read", "cluster version 1 → 2", quota.SettlementVersion, Versions{4, 16}},
		{"old data has only the text", "cluster version 4 → 15", quota.DefaultsVersion, Versions{4, 15}},
	} {
		l := New()
		l.Apply(1, Batch{Ops: []Op{
			Found{Cluster: "c", Version: quota.CustomerVersion},
			Upgrade{Version: tt.to, Origin: Origin{Change: tt.text}},
		}})
		if have := l.History()[0].Upgraded(); have != tt.want {
			t.Errorf("%s: have %v, want %v", tt.reason, have, tt.want)
		}
	}
}
