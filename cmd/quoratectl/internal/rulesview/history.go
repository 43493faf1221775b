package rulesview

import (
	"io"
	"slices"

	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/quoratectl/internal/show"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// edit is one line of `rules history`. Scripts depend on the JSON names.
type edit struct {
	RulesVersion  *uint64 `json:"rules_version"` // null for a region change
	ConfigVersion uint64  `json:"config_version"`
	Time          string  `json:"time"`
	Who           string  `json:"who"`
	Proven        bool    `json:"proven"` // Who was authenticated by a certificate
	Change        string  `json:"change"`
	Message       string  `json:"message"`
	Kept          bool    `json:"kept"` // still available to rules show and rules rollback
}

func toEdit(e *quoratev1.Edit) edit {
	out := edit{
		ConfigVersion: e.GetConfigVersion(), Time: e.GetTime(), Who: e.GetWho(), Proven: e.GetProven(),
		Change: e.GetChange(), Message: e.GetMessage(), Kept: e.GetRulesVersion() > 0 && !e.GetForgotten(),
	}
	if v := e.GetRulesVersion(); v > 0 {
		out.RulesVersion = &v
	}
	return out
}

// History is the output of `rules history`, newest edit first.
type History struct {
	Edits []edit `json:"edits"`
}

func ToHistory(a *quoratev1.ListEditsResponse) History {
	result := History{[]edit{}}
	for _, e := range slices.Backward(a.GetEdits()) {
		result.Edits = append(result.Edits, toEdit(e))
	}
	return result
}

func (result History) Draw(w io.Writer) error {
	var rows [][]string
	for _, e := range result.Edits {
		version := ""
		who := e.Who
		if e.RulesVersion != nil {
			version = show.Number(*e.RulesVersion)
		}
		if !e.Proven {
			who += "?"
		}
		rows = append(rows, []string{version, e.Time, who, e.Change, e.Message})
	}
	return output.Columns(w, []string{"VERSION", "TIME", "WHO", "CHANGE", "MESSAGE"}, rows)
}
