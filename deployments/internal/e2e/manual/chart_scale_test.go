package manual

import (
	"fmt"
	"strings"
	"testing"
)

// growingRegions name the jobs of bench-scale.txt, from the smallest region to the largest.
var growingRegions = []string{"2 agents", "6 agents", "20 agents", "20 agents on 6 primaries"}

const scaleChart = chartFrame + `<text x="24" y="32" font-weight="bold">CPU per check as a region grows</text>
<text x="24" y="52" opacity=".7">A rate limit and a monthly quota; all processes, including Redis</text>
<g transform="translate(200 90)">
%s</g>
<g class="quorate"><path d="M24 360h26" stroke-width="12"/><text x="58" y="364">quorate, local_first</text></g>
<g class="peer"><path d="M204 360h26" stroke-width="12"/><text x="238" y="364">envoyproxy/ratelimit</text></g>
<text x="815" y="364" text-anchor="end" opacity=".7">two shared cores, medians of five rounds, commit %s</text>
</svg>
`

func TestTheChartOfAGrowingRegionIsTheRecordedOne(t *testing.T) {
	const width, regionHeight, barHeight = 540, 64, 22
	f := results(t, "bench-scale.txt")
	cpu := func(region, system string) float64 { return f.ofJob("plan with "+region, system, "all us") }
	longest := 0.0
	for _, region := range growingRegions {
		longest = max(longest, cpu(region, "quorate"), cpu(region, "peer"))
	}

	var bars strings.Builder
	add := func(format string, args ...any) { fmt.Fprintf(&bars, format+"\n", args...) }
	for i, region := range growingRegions {
		add(`<text x="-12" y="%d" text-anchor="end">%s</text>`, i*regionHeight+barHeight/2+4, region)
		for j, system := range []string{"quorate", "peer"} {
			y := i*regionHeight + j*barHeight
			length := width * cpu(region, system) / longest
			add(`<g class="%s"><path d="M0 %dh%.0f" stroke-width="%d"/>`, system, y, length, barHeight-4)
			add(`<text x="%.0f" y="%d">%.0f µs</text></g>`, length+8, y+4, cpu(region, system))
		}
	}
	wantChart(t, "bench-scale.svg", fmt.Sprintf(scaleChart, &bars, f.one(`^commit (\w{8})`)))
}
