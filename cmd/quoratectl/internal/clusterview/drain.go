package clusterview

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"

	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/coordinator/text/shell"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Drain is the output of `regions drain`.
type Drain struct {
	RegionChange
	// UnspentKeys maps a rule ID to the number of keys for which the region still holds unspent tokens.
	UnspentKeys map[string]int64 `json:"unspent_keys,omitempty"`
}

// ToDrain returns the output for a region that has released its standing shares.
func ToDrain(name string, a *quoratev1.RegionChange, r *quoratev1.Region) Drain {
	return Drain{ToRegionChange(name, "drained", a), r.GetUnspentKeys()}
}

// UnspentKeys returns the number of keys for which a drained region still holds unspent tokens.
func UnspentKeys(r *quoratev1.Region) (keys int) {
	for _, n := range r.GetUnspentKeys() {
		keys += int(n)
	}
	return keys
}

// Draw prints the change, and what remains in the region.
func (result Drain) Draw(w io.Writer) error {
	if err := result.RegionChange.Draw(w); err != nil || len(result.UnspentKeys) == 0 {
		return err
	}
	const warning = "It still holds unspent tokens of these rules, which their clients lose if its agents stop.\n" +
		"Send its traffic elsewhere, and drain it again. For the keys, see quoratectl leases ls --region %s.\n\n"
	if _, err := fmt.Fprintf(w, warning, shell.Quote(result.Region)); err != nil {
		return err
	}
	var rows [][]string
	for _, rule := range slices.Sorted(maps.Keys(result.UnspentKeys)) {
		rows = append(rows, []string{rule, strconv.FormatInt(result.UnspentKeys[rule], 10)})
	}
	return output.Columns(w, []string{"RULE", "KEYS"}, rows)
}
