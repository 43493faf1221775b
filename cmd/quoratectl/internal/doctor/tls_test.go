package doctor

import (
	"strings"
	"testing"
	"time"
)

func TestAnExpiringCAIsReplacedNotReissued(t *testing.T) {
	now := time.Now()
	for file, want := range map[string]string{"ca.crt": "certs init", "ann.crt": "certs issue"} {
		have := checkExpiry(Facts{Now: now, CAFile: "ca.crt", Expiry: map[string]time.Time{file: now}})
		if have.OK || !strings.Contains(have.Advice, want) {
			t.Errorf("%s: have %+v, want %s", file, have, want)
		}
	}
}
