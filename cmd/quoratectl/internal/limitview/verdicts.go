package limitview

import (
	"fmt"
	"io"
	"strconv"
	"time"

	"github.com/quorate/quorate/cmd/internal/output"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// The outcomes of a dry run. Scripts depend on them.
const (
	outcomeAdmits   = "admits"
	outcomeWouldAsk = "would_ask"
	outcomeDenies   = "denies"
	outcomeUnknown  = "unknown"
)

const wouldAskText = "would ask for more"

// verdict is a region's dry run of one descriptor. Scripts depend on the JSON names.
type verdict struct {
	// Descriptor is the position of the descriptor in the request, from 1.
	Descriptor int    `json:"descriptor"`
	Region     string `json:"region"`
	Outcome    string `json:"outcome"`
	Reason     string `json:"reason"`
	Rule       string `json:"rule"`
	LimitName  string `json:"limit_name"`
	RetryMS    int64  `json:"retry_ms"`
	// Unknown says why the outcome is unknown.
	Unknown string `json:"unknown,omitempty"`
}

func toVerdict(descriptor int, m *quoratev1.Verdict) verdict {
	return verdict{
		Descriptor: descriptor, Region: m.GetRegion(), Outcome: outcomeOf(m), Reason: m.GetReason(), Rule: m.GetRule(),
		LimitName: m.GetLimitName(), RetryMS: (m.GetRetryUs() + 999) / 1000, Unknown: m.GetUnknown(),
	}
}

// outcomeOf returns "" for the missing verdict of an older coordinator.
func outcomeOf(m *quoratev1.Verdict) string {
	if m == nil {
		return ""
	}
	switch m.GetOutcome() {
	case quoratev1.Verdict_OUTCOME_ADMITS:
		return outcomeAdmits
	case quoratev1.Verdict_OUTCOME_WOULD_ASK:
		return outcomeWouldAsk
	case quoratev1.Verdict_OUTCOME_DENIES:
		return outcomeDenies
	default:
		return outcomeUnknown
	}
}

func (v verdict) String() string {
	switch {
	case v.Outcome == outcomeUnknown:
		return "unknown: " + v.Unknown
	case v.Outcome == outcomeWouldAsk:
		return wouldAskText + ": its share is empty"
	case v.Outcome == outcomeAdmits:
		return "admits: " + v.Reason
	}
	text := "denies: " + v.Reason + ", by " + v.Rule
	if v.LimitName != "" {
		text += ", limit " + v.LimitName
	}
	retry := time.Duration(v.RetryMS) * time.Millisecond
	return text + "; retry after " + max(time.Second, retry.Round(time.Second)).String()
}

// drawVerdicts prints a table and an empty line, or nothing. It numbers the descriptors if there are several.
func drawVerdicts(w io.Writer, all []verdict) error {
	if len(all) == 0 {
		return nil
	}
	firstColumn := 1
	if all[len(all)-1].Descriptor > 1 {
		firstColumn = 0
	}
	var rows [][]string
	for _, v := range all {
		rows = append(rows, []string{strconv.Itoa(v.Descriptor), v.Region, v.String()}[firstColumn:])
	}
	err := output.Columns(w, []string{"DESCRIPTOR", "REGION", "DRY RUN"}[firstColumn:], rows)
	fmt.Fprintln(w)
	return err
}

// because returns the cell under DENIES BECAUSE. A reason that is not the dry run's own stands in brackets.
func (d demand) because() string {
	text := d.Outcome
	switch {
	case d.Outcome == "", d.Outcome == outcomeDenies, d.Outcome == outcomeAdmits && d.Reason == "":
		return d.Reason
	case d.Outcome == outcomeWouldAsk:
		text = wouldAskText
	}
	if d.Reason != "" {
		text += " (" + d.Reason + ")"
	}
	return text
}
