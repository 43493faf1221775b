package manual

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"testing"
)

func TestTheChartOfFloodsIsTheRecordedOne(t *testing.T) {
	f := results(t, "bench-floods.txt")
	addresses := floodPanel(f, "flood of addresses", "New IP addresses")
	customers := floodPanel(f, "flood of customers", "Customers with a monthly quota")
	want := fmt.Sprintf(floodChart, addresses, customers, f.one(`^commit (\w{8})`))
	wantChart(t, "bench-floods.svg", want)
}

// floodChart frames two panels.
const floodChart = chartFrame + `<g transform="translate(80 290)">
%s</g>
<g transform="translate(495 290)">
%s</g>
<g class="quorate"><path d="M80 360h26" stroke-width="2"/><text x="114" y="364">quorate, local_first</text></g>
<g class="peer"><path d="M260 360h26" stroke-width="2"/><text x="294" y="364">envoyproxy/ratelimit</text></g>
<text x="815" y="364" text-anchor="end" opacity=".7">one core, single runs, commit %s</text>
</svg>
`

// floodPanel draws decided against offered checks. Its origin is the lower left corner of the plot.
func floodPanel(f figures, flood, title string) string {
	const offered, decided = "offered/s", "decided/s"
	const width, height, ticks = 320, 240, 3
	// Ticks are whole thousands. The largest load is twice the capacity, so the y axis spans half of the x axis.
	yStep := 1000 * math.Ceil(f.ofJob(flood, "quorate at 1x", offered)/ticks/1000)
	xStep := 2 * yStep

	var svg strings.Builder
	add := func(format string, args ...any) { fmt.Fprintf(&svg, format+"\n", args...) }
	add(`<text y="%d" font-weight="bold">%s</text>`, -height-20, title)
	add(`<text x="%d" y="42" text-anchor="middle">checks offered a second</text>`, width/2)
	add(`<text transform="rotate(-90)" x="%d" y="-60" text-anchor="middle">checks decided a second</text>`, height/2)
	for i := range ticks + 1 {
		x := i * width / ticks
		y := -i * height / ticks
		add(`<path d="M0 %dh%d" opacity=".2"/>`, y, width)
		add(`<text x="-8" y="%d" text-anchor="end">%s</text>`, y+4, grouped(strconv.Itoa(i*int(yStep))))
		add(`<text x="%d" y="20" text-anchor="middle">%s</text>`, x, grouped(strconv.Itoa(i*int(xStep))))
	}
	for _, system := range []string{"quorate", "peer"} {
		add(`<g class="%s">`, system)
		points := "0,0"
		for _, load := range []string{" at 0.5x", " at 1x", " at 2x"} {
			x := width * f.ofJob(flood, system+load, offered) / (ticks * xStep)
			y := -height * f.ofJob(flood, system+load, decided) / (ticks * yStep)
			add(`<circle cx="%.0f" cy="%.0f" r="4"/>`, x, y)
			points += fmt.Sprintf(" %.0f,%.0f", x, y)
		}
		add(`<polyline points="%s" stroke-width="2"/></g>`, points)
	}
	return svg.String()
}
