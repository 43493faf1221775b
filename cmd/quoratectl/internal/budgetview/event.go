package budgetview

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/quoratectl/internal/listing"
	"github.com/quorate/quorate/cmd/quoratectl/internal/show"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Event is a billing event: a customer reached a threshold, was denied, or their period ended. Scripts depend on the
// JSON names.
type Event struct {
	Type   string            `json:"type"`
	ID     string            `json:"id"`
	Time   *time.Time        `json:"time"`
	Domain string            `json:"domain"`
	Keys   map[string]string `json:"keys"`
	Budget string            `json:"budget"`
	// Threshold is in percent, and 0 for the other types.
	Threshold   uint32      `json:"threshold"`
	PeriodStart *time.Time  `json:"period_start"`
	PeriodEnd   *time.Time  `json:"period_end"`
	Limit       show.Tokens `json:"limit"`
	Charged     quota.Total `json:"charged"`
	FromBalance quota.Total `json:"from_balance"`
	Balance     show.Tokens `json:"balance"`
	// Needed is the amount that a denied request required.
	Needed show.Tokens `json:"needed"`
	// These three are set when a period ends, and match the usage export.
	Shortened          bool        `json:"shortened"`
	Corrected          show.Tokens `json:"corrected"`
	CorrectedToBalance show.Tokens `json:"corrected_to_balance"`
	// Imported is the usage that an import has brought into the period. It is not part of Charged.
	Imported show.Tokens `json:"imported"`
	Statement
	// Account is as in the usage export.
	Account string `json:"account"`
	// Meter is set at the end of a meter's period.
	Meter bool `json:"meter"`
}

func ToEvent(m *quoratev1.CustomerEvent) Event {
	return Event{
		m.GetType(), m.GetId(), show.ToTime(m.GetTime()), m.GetDomain(), m.GetKeys(), m.GetBudget(), m.GetThreshold(),
		show.ToTime(m.GetPeriodStart()), show.ToTime(m.GetPeriodEnd()),
		fromRequests(m.GetLimit()), quota.TotalOfFloat(m.GetCharged()), quota.TotalOfFloat(m.GetFromBalance()),
		fromRequests(m.GetBalance()),
		fromRequests(m.GetNeeded()), m.GetShortened(), fromRequests(m.GetCorrected()),
		fromRequests(m.GetCorrectedToBalance()), fromRequests(m.GetImported()),
		statementOf(m.GetPlan(), m.GetOveragePlan(), m.Included, m.Overage), m.GetAccount(), m.GetMeter(),
	}
}

var eventHeader = []string{"ID", "TIME", "DOMAIN", "KEY", "EVENT", "CHARGED", "LIMIT", "BALANCE"}

func (e Event) cells() []string {
	summary := "period ended"
	switch {
	case e.Threshold > 0:
		summary = fmt.Sprintf("reached %d %%", e.Threshold)
	case e.Needed > 0:
		summary = "refused " + e.Needed.String()
	case e.Shortened:
		summary += ", shortened"
	}
	if e.Meter {
		summary += ", meter"
	} else if e.hasOverage() {
		summary += ", overage " + e.Overage.String() + e.underOtherPlan()
	}
	return []string{e.ID, show.TimeText(e.Time), e.Domain, Customer{Keys: e.Keys, Budget: e.Budget}.Name(), summary,
		e.chargedText(), e.Limit.String(), e.Balance.String()}
}

// chargedText includes the imported usage, which also counts towards a threshold.
func (e Event) chargedText() string {
	if e.Imported == 0 {
		return e.Charged.String()
	}
	return fmt.Sprintf("%s + %s imported", e.Charged, e.Imported)
}

// EventsEnd follows the events in JSON and YAML.
type EventsEnd struct {
	// NextCursor is the value of --after for the next call.
	NextCursor string `json:"next_cursor"`
	// Missed is set if some events after the cursor are no longer retained.
	Missed bool `json:"missed"`
}

// PrintEvent prints one event of a stream, for --follow.
func PrintEvent(w io.Writer, format output.Format, e Event) error {
	if format == output.JSON {
		return output.WriteJSON(w, e, "")
	}
	return output.Write(w, format, []Event{e}, func(w io.Writer) error {
		summary := e.cells()[:slices.Index(eventHeader, "CHARGED")]
		_, err := fmt.Fprintln(w, output.Line(fmt.Sprintf("%s: charged %s of %s, balance %s", strings.Join(summary, "  "),
			e.chargedText(), e.Limit, e.Balance)))
		return err
	})
}

func EventListing(w io.Writer, format output.Format) *listing.List[Event] {
	return &listing.List[Event]{W: w, Format: format, Header: eventHeader, Cells: Event.cells, Head: struct {
		Events []Event `json:"events"`
	}{[]Event{}}}
}
