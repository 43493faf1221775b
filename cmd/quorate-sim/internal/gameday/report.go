package gameday

import (
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/cmd/internal/output"
)

// Report is the result of a game day. Scripts depend on the JSON names.
type Report struct {
	Phases []string `json:"phases"`
	PhaseS float64  `json:"phase_s"`
	Limits []Limit  `json:"limits"`
}

// Limit holds the counts for one kind of limit, indexed by phase.
type Limit struct {
	Name        string `json:"name"`
	Enforcement string `json:"enforcement"`
	// Moved are the customers of the lost region, and Bystanders those of a region that stays healthy.
	Moved      []Counts `json:"moved"`
	Bystanders []Counts `json:"bystanders"`
}

// Counts counts requests by outcome. A request has failed if the agent returned no decision.
type Counts struct {
	Admitted     int            `json:"admitted"`
	WrongDenials int            `json:"wrong_denials"`
	Failed       int            `json:"failed"`
	Reasons      map[string]int `json:"reasons,omitempty"`
}

func newReport(counts map[cell]Counts, played int, length time.Duration) Report {
	r := Report{PhaseS: length.Seconds()}
	for _, p := range phases[:played] {
		r.Phases = append(r.Phases, p.name)
	}
	for i, k := range kinds {
		l := Limit{Name: k.name, Enforcement: k.enforcement}
		for p := range played {
			l.Moved = append(l.Moved, counts[cell{kind: i, phase: p, home: lost}])
			l.Bystanders = append(l.Bystanders, counts[cell{kind: i, phase: p, home: bystander}])
		}
		r.Limits = append(r.Limits, l)
	}
	return r
}

// percent returns the wrong denials as a percentage. It rounds up, so that 0 means none at all.
func (c Counts) percent() string {
	decided := c.Admitted + c.WrongDenials
	if decided == 0 {
		return "-"
	}
	return fmt.Sprint(math.Ceil(float64(100*c.WrongDenials) / float64(decided)))
}

// Write prints the report as a table.
func (r Report) Write(w io.Writer) error {
	fmt.Fprintf(w, "Wrong denials in percent, in phases of %.3g s: customers of the lost region / of a healthy one.\n\n",
		r.PhaseS)
	var rows [][]string
	for _, l := range r.Limits {
		row := []string{l.Name, l.Enforcement}
		for p := range r.Phases {
			row = append(row, l.Moved[p].percent()+" / "+l.Bystanders[p].percent())
		}
		rows = append(rows, row)
	}
	if err := output.Columns(w, append([]string{"limit", "enforcement"}, r.Phases...), rows); err != nil {
		return err
	}
	_, err := fmt.Fprintf(w, "\n%s\n%s\n", r.total(strict), r.total(localFirst))
	return err
}

// total summarizes all limits with the given enforcement mode.
func (r Report) total(enforcement string) string {
	sum := Counts{Reasons: map[string]int{}}
	for _, l := range r.Limits {
		if l.Enforcement != enforcement {
			continue
		}
		for _, c := range slices.Concat(l.Moved, l.Bystanders) {
			sum.Admitted += c.Admitted
			sum.Failed += c.Failed
			sum.WrongDenials += c.WrongDenials
			for reason, n := range c.Reasons {
				sum.Reasons[reason] += n
			}
		}
	}
	text := fmt.Sprintf("%s: %d admitted, %d without an answer, %d wrong denials",
		enforcement, sum.Admitted, sum.Failed, sum.WrongDenials)
	var reasons []string
	for _, reason := range slices.Sorted(maps.Keys(sum.Reasons)) {
		reasons = append(reasons, fmt.Sprint(sum.Reasons[reason], " ", reason))
	}
	if len(reasons) > 0 {
		text += " (" + strings.Join(reasons, ", ") + ")"
	}
	return text
}
