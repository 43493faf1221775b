package limitview

import (
	"cmp"
	"fmt"
	"io"
	"slices"

	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/coordinator/verdict"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// The outcomes of a dry run. Scripts depend on them.
const (
	outcomeAdmits   = "admits"
	outcomeWouldAsk = "would_ask"
	outcomeDenies   = "denies"
	outcomeUnknown  = "unknown"
)

// dryRun is a region's dry run of one descriptor. Scripts depend on the JSON names.
type dryRun struct {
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

func toDryRun(descriptor int, m *quoratev1.Verdict) dryRun {
	return dryRun{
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

// toAnswers words the verdicts, the least favourable one first. If there are several, each names its descriptor.
func toAnswers(descriptors []Descriptor) (all []verdict.Answer) {
	for i, d := range descriptors {
		var blocks []*quoratev1.Block
		for _, b := range d.Blocks {
			blocks = append(blocks, b.message)
		}
		a := verdict.Of(d.Response, blocks)
		if len(descriptors) > 1 {
			name := cmp.Or(a.Limit.GetAccount().GetDescriptor_(), fmt.Sprint("descriptor ", i+1))
			a.Sentence = "[" + name + "] " + a.Sentence
		}
		all = append(all, a)
	}
	slices.SortStableFunc(all, verdict.Compare)
	return all
}

func drawAnswer(w io.Writer, a verdict.Answer) error {
	fmt.Fprintln(w, output.Line(a.Sentence))
	for _, note := range a.Notes {
		fmt.Fprintln(w, output.Line(note))
	}
	if len(a.Regions) == 0 {
		return nil
	}
	var rows [][]string
	for _, r := range a.Regions {
		rows = append(rows, []string{r.Region, r.Verdict, r.Details})
	}
	fmt.Fprintln(w)
	return output.Columns(w, []string{"REGION", "VERDICT", "DETAILS"}, rows)
}

// dryRun returns the region's verdict on this limit alone. An older coordinator only sends a reason for denials.
func (d demand) dryRun() string {
	switch d.Outcome {
	case outcomeAdmits:
		return "admitted"
	case outcomeWouldAsk:
		return "would ask for more"
	case outcomeDenies:
		return "denied: " + d.Reason
	case outcomeUnknown:
		return "unknown"
	}
	return d.Reason
}
