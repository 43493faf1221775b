package traffic

import (
	"fmt"
	"path/filepath"
	"slices"
)

// described says how the logs were read, in one sentence for all that were read alike.
func (m *merged) described() []string {
	type group struct {
		how          string
		files        []string
		lines, other int
	}
	var groups []*group
	for _, s := range m.opened() {
		how := "no requests"
		if s.log.Format() != "" {
			how = s.log.Format() + "; " + s.log.Taken()
		}
		i := slices.IndexFunc(groups, func(g *group) bool { return g.how == how })
		if i < 0 {
			i, groups = len(groups), append(groups, &group{how: how})
		}
		g := groups[i]
		g.files, g.lines, g.other = append(g.files, filepath.Base(s.File)), g.lines+s.log.Lines, g.other+s.log.Other
	}
	all := []string{}
	for _, g := range groups {
		text := g.files[0]
		if len(g.files) > 1 {
			text += fmt.Sprintf(" and %d more", len(g.files)-1)
		}
		text += ": " + g.how + "."
		if g.other > 0 {
			text += fmt.Sprintf(" Headers and messages: %s of %s lines.", number(g.other), number(g.lines))
		}
		all = append(all, text)
	}
	return all
}
