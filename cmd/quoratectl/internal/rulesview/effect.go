package rulesview

import (
	"fmt"
	"io"
	"math"
	"strings"

	"github.com/quorate/quorate/cmd/quoratectl/internal/show"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// KeysEffect is what an edit of the rules does to the keys in use. Scripts depend on the JSON names.
type KeysEffect struct {
	LostKeys    int64 `json:"lost_keys"`    // how many keys with an account lose their limit
	ChangedKeys int64 `json:"changed_keys"` // how many have another limit then, or none
	// Estimate is null after an edit, and if nothing can be said.
	Estimate *estimate `json:"estimate"`
	// Stranded is null if all records and balances are still counted.
	Stranded *show.Stranded `json:"stranded"`
	// BegunAnew are the first 100 rates that come back or get another enforcement, and so forget what they have counted.
	BegunAnew []string `json:"rates_begun_anew,omitempty"`
}

// estimate is how many requests of the last 2 minutes the edit would have denied, or admitted, and were not. It knows
// only the busiest keys, and only limits by the minute or shorter.
type estimate struct {
	Keys     int64   `json:"keys"`
	Denied   float64 `json:"denied"`
	Admitted float64 `json:"admitted"`
}

func toEffect(a *quoratev1.ApplyRulesResponse) KeysEffect {
	out := KeysEffect{LostKeys: a.GetLostKeys(), ChangedKeys: a.GetChangedKeys()}
	out.Stranded = show.ToStranded(a.GetStranded())
	out.BegunAnew = a.GetRatesBegunAnew()
	if e := a.GetEstimate(); e != nil {
		out.Estimate = &estimate{e.GetKeys(), math.Round(e.GetDenied()), math.Round(e.GetAdmitted())}
	}
	return out
}

// Draw prints the numbers that say something.
func (e KeysEffect) Draw(w io.Writer) {
	if e.ChangedKeys > 0 {
		fmt.Fprintf(w, "keys in use whose limit changes: at least %d\n", e.ChangedKeys)
	}
	if len(e.BegunAnew) > 0 {
		fmt.Fprintln(w, "rate limits that reset, so earlier usage no longer counts:", show.Some(e.BegunAnew))
	}
	if e.Stranded != nil {
		fmt.Fprintln(w, e.Stranded)
	}
	if one := e.Estimate; one != nil {
		var more []string
		if one.Denied > 0 {
			more = append(more, fmt.Sprintf("denied about %.0f more requests", one.Denied))
		}
		if one.Admitted > 0 {
			more = append(more, fmt.Sprintf("admitted about %.0f more", one.Admitted))
		}
		if len(more) == 0 {
			more = []string{"decided about the same"}
		}
		fmt.Fprintf(w, "in the last 2 minutes it would have %s: an estimate from %s in use, excluding limits of an hour or "+
			"longer\n",
			strings.Join(more, " and "), show.Plural(int(one.Keys), "key"))
	}
}
