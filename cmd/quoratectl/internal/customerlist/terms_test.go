package customerlist

import (
	"errors"
	"strings"
	"testing"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestTheRequestsOfARateAreReadLikeALimit(t *testing.T) {
	for file, want := range map[string]string{
		"org,rate\na,\"12,000/hour, 1 200 per minute\"": "12000/hour, 1200 per minute",
		"org;rate\na;12.000/h\nb;2.000.000/h":           "12000/h; 2000000/h",
		"org;rate\na;12.000/h":                          "--decimal-mark ,",
		"org,rate\na,12.5/h":                            "not a non-negative integer",
		"org,rate\na,120":                               "has no period",
		"org,rate\na,120/fortnight":                     "is not a unit",
	} {
		f, err := New(Flags{}, Keys{Rates: []string{"org"}})
		if err != nil {
			t.Fatal(err)
		}
		var rates []string
		err = errors.Join(f.Load(strings.NewReader(file)), f.Records(func(_ int, m *quoratev1.CustomerRow) error {
			rates = append(rates, m.GetRate())
			return nil
		}))
		refusal := f.Problems.Text("") + f.Hint()
		if have := strings.Join(rates, "; "); err != nil || have != want && !strings.Contains(refusal, want) {
			t.Errorf("%q: have %q, %v, %s; want %s", file, have, err, refusal, want)
		}
	}
}
