package console

import (
	"cmp"
	"net/http"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// change is one edit of the rules or regions, or a temporary limit.
type change struct {
	What    string `json:"what"`
	Who     string `json:"who"`
	Proven  bool   `json:"proven"` // by a certificate
	When    string `json:"when"`
	Message string `json:"message,omitempty"`
	// Lines and By say What and Who for people. By is empty if that is not known.
	Lines []string `json:"lines"`
	By    string   `json:"by"`
	// Summary stands in for Lines, until it is opened, if they are too many.
	Summary string `json:"summary,omitempty"`
}

// maxChanges is how many edits the page shows.
const maxChanges = 8

// changes answers with the last edits, the newest first, and the regions that do not use the newest one yet.
func (s *Server) changes(w http.ResponseWriter, r *http.Request) {
	edits, err := ask(r.Context(), s.cfg.Cluster, quoratev1.AdminClient.ListEdits, &quoratev1.ListEditsRequest{})
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	regions, err := ask(r.Context(), s.cfg.Cluster, quoratev1.AdminClient.ListRegions, &quoratev1.ListRegionsRequest{})
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	limits, err := ask(r.Context(), s.cfg.Cluster, quoratev1.AdminClient.ListLimits, &quoratev1.ListLimitsRequest{})
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	out := struct {
		Changes []change `json:"changes"`
		Missing []string `json:"missing"`
	}{[]change{}, []string{}}
	for _, e := range edits.GetEdits() {
		if e.GetChange() != "" { // quorate-dev does not say what it has changed
			lines := sayEdit(e.GetChange())
			out.Changes = append(out.Changes, change{
				What: e.GetChange(), Who: e.GetWho(), Proven: e.GetProven(), When: e.GetTime(), Message: e.GetMessage(),
				Lines: lines, By: sayWho(e.GetWho(), e.GetProven()), Summary: summarizeEdit(lines),
			})
		}
	}
	for _, l := range limits.GetLimits() {
		what := "usage was reset"
		if l.GetUntilS() > 0 {
			what = l.GetLimit() + " until " + clock(l.GetUntilS())
		}
		out.Changes = append(out.Changes, change{
			What: l.GetDescriptor_() + ": " + what, Who: l.GetWho(), Proven: l.GetProven(), When: l.GetTime(),
			Message: l.GetReason(), Lines: []string{sayLimit(l)}, By: sayWho(l.GetWho(), l.GetProven()),
		})
	}
	slices.SortStableFunc(out.Changes, func(a, b change) int { return cmp.Compare(b.When, a.When) })
	out.Changes = out.Changes[:min(len(out.Changes), maxChanges)]
	for _, one := range regions.GetRegions() {
		if one.GetConfigConfirmed() < regions.GetConfigVersion() {
			out.Missing = append(out.Missing, one.GetName())
		}
	}
	answer(w, out)
}

// momentLayout has the year, because a limit or a record can last for many.
const momentLayout = "2 Jan 2006, 15:04 UTC"

// clock returns a Unix time for people, without the seconds.
func clock(unix int64) string { return time.Unix(unix, 0).UTC().Format(momentLayout) }

// setAt returns when a temporary limit was set.
func setAt(l *quoratev1.TemporaryLimit) *timestamppb.Timestamp {
	at, _ := time.Parse(time.RFC3339, l.GetTime()) // the leader writes it so
	return timestamppb.New(at)
}
