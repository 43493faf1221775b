package redisbucket

import (
	"fmt"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

// storedField returns a named field of the record of key, "" if it has none.
func storedField(s *Store, key quota.Key, name string) (string, error) {
	text, err := shared.Do("GET", s.bucketKey(key))
	_, value, _ := strings.Cut(text, "|"+name+"=")
	value, _, _ = strings.Cut(value, "|")
	return value, err
}

func TestADamagedRecordIsAnError(t *testing.T) {
	s := openAt(t, shared.URL(), nil)
	for text, want := range map[string]string{
		"5 7":               `"5 7" is not a level, a time and an incarnation`,
		"5 7 A|spent=much":  `field "spent=much"`,
		"5 7 A|lease=1 2 3": `field "lease=1 2 3"`,
	} {
		if _, err := shared.Do("SET", s.bucketKey("k"), text); err != nil {
			t.Fatal(err)
		}
		if _, ok, err := s.Read(t.Context(), "k"); ok || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%q: have %v, %v, want an error with %s", text, ok, err, want)
		}
	}
}

// Whatever parseRecord accepts is the same after it was written and read again.
func FuzzParseRecord(f *testing.F) {
	f.Add("-5 7 A")
	f.Add("5 7 A|life=1000|lease=1 2 3 4 5 6 1|prefetched=8 9")
	f.Add("0 7 A|log=3 4 2 1 1;|spent=3")
	f.Fuzz(func(t *testing.T, text string) {
		rec, err := parseRecord(text)
		if err != nil {
			return
		}
		again := fmt.Sprintf("%d %d %s|spent=%d|prefetched=%d %d|lease=%d %d %d %d %d %d %d", rec.Level, rec.At, rec.Incarnation,
			rec.Spent, rec.Prefetched, rec.PrefetchedUntil, rec.Session, rec.Epoch, rec.Lease.Rate.Tokens, rec.Lease.Rate.Per,
			rec.Lease.Burst, rec.Surrendered, flag(rec.Released)+2*flag(rec.Leaving))
		if have, err := parseRecord(again); err != nil || have != rec {
			t.Errorf("%q is %+v, but %q is %+v, %v", text, rec, again, have, err)
		}
	})
}
