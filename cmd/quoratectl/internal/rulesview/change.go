package rulesview

import (
	"fmt"
	"io"

	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/quoratectl/internal/show"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Difference is the output of `rules diff`.
type Difference struct {
	RulesVersion uint64   `json:"rules_version"`
	Changes      []Change `json:"changes"`
	KeysEffect
}

func ToDifference(a *quoratev1.ApplyRulesResponse, version uint64, changes []rules.Change) Difference {
	return Difference{version, ToChanges(changes), toEffect(a)}
}

// Change is one difference between two sets of rules. Scripts depend on the JSON names.
type Change struct {
	Rule   string `json:"rule"`
	Kind   string `json:"kind"` // added, removed or changed
	Detail string `json:"detail"`
}

func ToChanges(diff []rules.Change) []Change {
	all := make([]Change, len(diff))
	for i, d := range diff {
		all[i] = Change{d.RuleID, d.Kind.String(), d.Detail}
	}
	return all
}

func DrawChanges(w io.Writer, changes []Change) error {
	var rows [][]string
	for _, d := range changes {
		sign := map[string]string{"added": "+", "removed": "-"}[d.Kind]
		if sign == "" {
			sign = "~"
		}
		rows = append(rows, []string{sign, d.Rule, d.Detail})
	}
	return output.Columns(w, nil, rows)
}

// Applied is the output of `rules apply` and `rules rollback`.
type Applied struct {
	RulesVersion  uint64   `json:"rules_version"`
	ConfigVersion uint64   `json:"config_version"`
	Changed       bool     `json:"changed"`
	DryRun        bool     `json:"dry_run"`
	Changes       []Change `json:"changes"`
	KeysEffect
	Outstanding show.Outstanding `json:"outstanding"`
	// loss describes the limits and tokens that the edit removes, or is empty.
	loss string
}

func ToApplied(a *quoratev1.ApplyRulesResponse, changes []rules.Change, loss string, dryRun bool) Applied {
	return Applied{
		a.GetRulesVersion(), a.GetConfigVersion(), a.GetChanged(), dryRun, ToChanges(changes), toEffect(a),
		show.ToOutstanding(a.GetOutstanding()), loss,
	}
}

func (result Applied) Draw(w io.Writer) error {
	if err := DrawChanges(w, result.Changes); err != nil {
		return err
	}
	if result.loss != "" {
		fmt.Fprintln(w, result.loss)
	}
	result.KeysEffect.Draw(w)
	outcome := "no change"
	switch {
	case result.Changed && result.DryRun:
		outcome = "would change"
	case result.Changed:
		outcome = "applied"
	}
	if result.Changed && len(result.Changes) == 0 {
		outcome += " in text only"
	}
	if !result.DryRun {
		outcome += ", " + result.Outstanding.String()
	}
	_, err := fmt.Fprintf(w, "rules version %d: %s\n", result.RulesVersion, outcome)
	return err
}
