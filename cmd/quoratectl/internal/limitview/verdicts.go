package limitview

import (
	"fmt"
	"io"

	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/coordinator/console/verdict"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// The outcomes of a dry run. Scripts depend on them.
const (
	outcomeAdmits   = "admits"
	outcomeWouldAsk = "would_ask"
	outcomeDenies   = "denies"
	outcomeUnknown  = "unknown"
)

// dryRun is a region's dry run of one descriptor, or of a whole request. Scripts depend on the JSON names.
type dryRun struct {
	// Descriptor is the position of the descriptor in the request, from 1. For a whole request, it is the one that
	// decides.
	Descriptor int    `json:"descriptor"`
	Region     string `json:"region"`
	Outcome    string `json:"outcome"`
	Reason     string `json:"reason"`
	Rule       string `json:"rule"`
	LimitName  string `json:"limit_name"`
	RetryMS    int64  `json:"retry_ms"`
	// Unknown says why the outcome is unknown.
	Unknown string `json:"unknown,omitempty"`
	// ShadowAgents is how many of the region's Agents are in shadow mode. If there are others, the verdict is theirs.
	Agents       uint32 `json:"agents,omitempty"`
	ShadowAgents uint32 `json:"shadow_agents,omitempty"`
}

func toDryRun(descriptor int, m *quoratev1.Verdict) dryRun {
	return dryRun{
		Descriptor: descriptor, Region: m.GetRegion(), Outcome: outcomeOf(m), Reason: m.GetReason(), Rule: m.GetRule(),
		LimitName: m.GetLimitName(), RetryMS: (m.GetRetryUs() + 999) / 1000, Unknown: m.GetUnknown(),
		Agents: m.GetAgents(), ShadowAgents: m.GetShadowAgents(),
	}
}

// toRequestDryRun converts the dry run of a whole request. One that may not wait for a larger share is denied.
func toRequestDryRun(m *quoratev1.Verdict) dryRun {
	run := toDryRun(int(m.GetPosition())+1, m)
	if m.GetNoWait() {
		run.Outcome = outcomeDenies
	}
	return run
}

// outcomeOf returns "" for a missing verdict.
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

// judge words the verdict on a request.
func judge(descriptors []Descriptor) verdict.Request {
	var all []verdict.Descriptor
	for _, d := range descriptors {
		one := verdict.Descriptor{Response: d.Response}
		for _, b := range d.Blocks {
			one.Blocks = append(one.Blocks, b.message)
		}
		all = append(all, one)
	}
	return verdict.OfRequest(all)
}

// drawAnswers sets a table of regions apart from the next answer.
func drawAnswers(w io.Writer, all []verdict.Answer) error {
	for i, a := range all {
		if i > 0 && len(all[i-1].Regions)+len(a.Regions) > 0 {
			fmt.Fprintln(w)
		}
		if err := drawAnswer(w, a); err != nil {
			return err
		}
	}
	return nil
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

// dryRun returns the region's verdict on this limit alone.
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
