package limitview

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/quoratectl/internal/show"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// ShadowSwitch says that a domain is in shadow mode. Scripts depend on the JSON names.
type ShadowSwitch struct {
	Domain string  `json:"domain"`
	Region string  `json:"region"` // empty for all regions
	Until  *string `json:"until"`  // null if it has no end
	Time   *string `json:"time"`
	Who    string  `json:"who"`
	Proven bool    `json:"proven"` // Who was authenticated by a certificate
	Reason string  `json:"reason"`
}

// Extent says where and how long the switch is on, like "in eu until 2027-01-01T18:00:00Z".
func (s ShadowSwitch) Extent() string {
	text := "in " + cmp.Or(s.Region, "all regions")
	if s.Until != nil {
		text += " until " + *s.Until
	}
	return text
}

// ShadowList is the output of `shadow`.
type ShadowList struct {
	Switches []ShadowSwitch `json:"switches"`
}

// ToShadowList converts the switches that are on.
func ToShadowList(all []*quoratev1.ShadowSwitch) ShadowList {
	list := ShadowList{Switches: []ShadowSwitch{}}
	for _, m := range all {
		list.Switches = append(list.Switches, ShadowSwitch{
			Domain: m.GetDomain(), Region: m.GetRegion(),
			Until: show.Until(m.GetUntil().GetSeconds()), Time: show.Until(m.GetTime().GetSeconds()),
			Who: m.GetWho(), Proven: m.GetProven(), Reason: m.GetReason(),
		})
	}
	return list
}

// Draw prints a row for each switch.
func (l ShadowList) Draw(w io.Writer) error {
	if len(l.Switches) == 0 {
		_, err := fmt.Fprintln(w, "shadow mode is off")
		return err
	}
	var rows [][]string
	for _, s := range l.Switches {
		who := temporaryLimit{Who: s.Who, Proven: s.Proven}.who()
		region := cmp.Or(s.Region, "all")
		rows = append(rows, []string{s.Domain, region, show.OrEmpty(s.Time), show.OrEmpty(s.Until), who, s.Reason})
	}
	return output.Columns(w, []string{"DOMAIN", "REGION", "SINCE", "UNTIL", "WHO", "REASON"}, rows)
}

// ShadowChange is the result of `shadow on` and `shadow off`. Its switches are all that are on in the domain
// afterwards.
type ShadowChange struct {
	Domain string `json:"domain"`
	Region string `json:"region"` // empty for all regions
	On     bool   `json:"on"`
	ShadowList
	PendingRegions []string `json:"pending_regions"`
}

// ToShadowChange converts a request and its response.
func ToShadowChange(q *quoratev1.SetShadowRequest, a *quoratev1.SetShadowResponse) ShadowChange {
	return ShadowChange{
		Domain: q.GetDomain(), Region: q.GetRegion(), On: q.GetOn(), ShadowList: ToShadowList(a.GetSwitches()),
		PendingRegions: append([]string{}, a.GetPendingRegions()...),
	}
}

// Text describes the outcome.
func (c ShadowChange) Text() string {
	var extents []string
	for _, s := range c.Switches {
		extents = append(extents, s.Extent())
	}
	state := "on " + strings.Join(extents, ", ")
	switch {
	case len(extents) == 0:
		state = "off in all regions"
	case !c.On:
		state = "off in " + c.Region + ", and still " + state
	}
	text := c.Domain + ": shadow mode is " + state
	if len(c.PendingRegions) > 0 {
		text += "; " + notYetIn(c.PendingRegions)
	}
	return text
}
