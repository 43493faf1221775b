package importer

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/cmd/quoratectl/internal/sheet"
)

// droppedPlans counts the rows whose plan is not imported, by the leader's warning. That is the same for all rows of a
// plan, so that one misspelt plan in 10,000 rows is one warning.
type droppedPlans map[string]planRows

type planRows struct{ firstLine, count int }

// isAboutDroppedPlan reports whether a warning of the leader is about a plan that is unknown or cannot be stored.
func isAboutDroppedPlan(warning string) bool {
	return strings.Contains(warning, "so the row is imported without it")
}

func (d droppedPlans) add(line int, warning string) {
	rows := d[warning]
	if rows.count == 0 || line < rows.firstLine {
		rows.firstLine = line
	}
	rows.count++
	d[warning] = rows
}

// notes returns one note for each plan, at its first line.
func (d droppedPlans) notes() *sheet.Notes {
	var all sheet.Notes
	for warning, rows := range d {
		count := "1 row has this plan"
		if rows.count > 1 {
			count = fmt.Sprintf("%d rows have this plan", rows.count)
		}
		all.Add(rows.firstLine, warning+" ("+count+")")
	}
	return &all
}
