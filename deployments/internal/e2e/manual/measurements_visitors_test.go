package manual

import (
	"strings"
	"testing"
)

func TestFiguresOfVisitorsAreTheRecordedOnes(t *testing.T) {
	p, f := readPage(t, measurements), results(t, "bench-visitors.txt")
	const all = 1
	jobOf := strings.NewReplacer("`local_first`", "visitors", "`strict`", "strict visitors", " at full load", "")
	for _, row := range p.table(t, "CPU: rate limits by IP address") {
		job := jobOf.Replace(row[0])
		us := f.number(f.columns("\n"+job+":", "quorate")[all])
		p.says(t, "| %s | %.0f | %s |", row[0], us, f.columns("", job+", to peer in each region")[0])
	}
}

func TestFiguresOverDistanceAreTheRecordedOnes(t *testing.T) {
	p, f := readPage(t, measurements), results(t, "bench-distance.txt")
	const median, p99 = 8, 9
	system := strings.NewReplacer("`", "", "one central envoyproxy/ratelimit", "central peer")
	for _, row := range p.table(t, "Cross-region latency") {
		c := f.columns("\n"+recordedJob.Replace(row[0])+" over distance:", system.Replace(row[1]))
		p.says(t, "| %s | %s | %.0f | %.0f |", row[0], row[1], f.number(c[median]), f.number(c[p99]))
	}
}
