package clusterview

import (
	"fmt"
	"io"
	"strings"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Upgrade is the result of `cluster upgrade`. Scripts depend on the JSON names.
type Upgrade struct {
	From      uint32          `json:"from"`
	To        uint32          `json:"to"`
	Changed   bool            `json:"changed"`
	DryRun    bool            `json:"dry_run"`
	Changes   []versionChange `json:"changes"`
	Obstacles []Obstacle      `json:"obstacles"`
}

type versionChange struct {
	Version uint32 `json:"version"`
	Text    string `json:"text"`
}

// Obstacle is a component that blocks an upgrade, because it does not support the new version or is unreachable.
type Obstacle struct {
	Kind     string `json:"kind"` // coordinator, agent, region or leader
	Name     string `json:"name"`
	Region   string `json:"region"`   // set for agents
	Protocol uint32 `json:"protocol"` // 0 if it is unknown
	Reason   string `json:"reason"`
}

func ToUpgrade(a *quoratev1.UpgradeResponse) Upgrade {
	u := Upgrade{From: a.GetFrom(), To: a.GetTo(), Changed: a.GetChanged(), Changes: []versionChange{},
		Obstacles: []Obstacle{}}
	for _, c := range a.GetChanges() {
		u.Changes = append(u.Changes, versionChange{c.GetVersion(), c.GetText()})
	}
	for _, o := range a.GetObstacles() {
		u.Obstacles = append(u.Obstacles, Obstacle{o.GetKind(), o.GetName(), o.GetRegion(), o.GetProtocol(), o.GetReason()})
	}
	return u
}

func (u Upgrade) List() string {
	var b strings.Builder
	fmt.Fprintf(&b, "from cluster version %d to %d:\n", u.From, u.To)
	for _, c := range u.Changes {
		fmt.Fprintf(&b, "  - %s\n", c.Text)
	}
	return b.String()
}

func (u Upgrade) Draw(w io.Writer) error {
	var b strings.Builder
	switch {
	case u.From == u.To:
		fmt.Fprintf(&b, "cluster version %d: no change\n", u.From)
	case u.Changed:
		fmt.Fprintf(&b, "%scluster version %d: upgraded\n", u.List(), u.To)
	case len(u.Obstacles) == 0:
		fmt.Fprintf(&b, "%sall coordinators and agents support version %d; dry run, nothing was changed\n", u.List(), u.To)
	default:
		fmt.Fprintf(&b, "%snot possible yet, nothing was changed:\n", u.List())
	}
	for _, o := range u.Obstacles {
		if o.Region != "" {
			o.Name += " of region " + o.Region
		}
		fmt.Fprintf(&b, "  %s %s %s\n", o.Kind, o.Name, o.Reason)
	}
	_, err := io.WriteString(w, b.String())
	return err
}
