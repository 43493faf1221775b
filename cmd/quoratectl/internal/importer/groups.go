package importer

import "context"

// groups tracks the rows that must be in one request: those of a customer's budget and meter. The leader decides
// between them by which one changes its record, and could not tell that after an earlier request has changed both.
type groups struct {
	first map[string]position // by the group's name
	// followers maps the other rows of each group to its first row.
	followers map[position]position
	// isSplit is set if some group has rows in two chunks.
	isSplit bool
}

// position locates a row in importer.checked.
type position struct{ chunk, row int }

func newGroups() groups {
	return groups{first: map[string]position{}, followers: map[position]position{}}
}

// add records the group of each row of a chunk.
func (g *groups) add(chunk int, names []string) {
	for row, name := range names {
		if first, seen := g.first[name]; seen {
			g.followers[position{chunk, row}] = first
			g.isSplit = g.isSplit || first.chunk != chunk
		} else if name != "" {
			g.first[name] = position{chunk, row}
		}
	}
}

// regroup moves the rows of each group behind its first row, and validates the new chunks.
func (im *importer) regroup(ctx context.Context) error {
	chunks := im.checked
	followers := im.groups.followers
	behind := map[position][]row{}
	for i, c := range chunks {
		for j, r := range c.rows {
			if first, follows := followers[position{i, j}]; follows {
				behind[first] = append(behind[first], r)
			}
		}
	}
	im.beginCheck()
	for i, c := range chunks {
		for j, r := range c.rows {
			if _, follows := followers[position{i, j}]; follows {
				continue
			}
			if err := im.addRows(ctx, append([]row{r}, behind[position{i, j}]...)...); err != nil {
				return err
			}
		}
	}
	return im.checkChunk(ctx)
}
