package traffic

import (
	_ "embed" // for the page
	"fmt"
	"html/template"
	"io"
	"strings"
	"time"
)

//go:embed chart.html
var chartPage string

var chart = template.Must(template.New("chart").Funcs(template.FuncMap{
	"percent": percent, "number": number, "minute": func(t time.Time) string { return t.Format("Mon 2 Jan, 15:04") },
	"div":   func(a, b float64) float64 { return a / b },
	"width": func(share float64) string { return fmt.Sprintf("%.2f%%", 100*min(share, 1)) },
}).Parse(chartPage))

// page is what the template of the chart shows.
type page struct {
	*Report
	Title, Text string
	Period      string // the length of a bin in words
	Layers      []layer
	DeniedPath  string
	// Most and MostDenied are the upper ends of the two scales.
	Most, MostDenied int
	Ticks            []tick
	// Widest is the largest share of Compared.
	Widest float64
}

// layer is the requests of one region, on top of those before it.
type layer struct {
	Name   string
	Number int // of its colour
	Path   string
}

// tick is a label of the time axis. At is its place from left to right, in percent.
type tick struct {
	At   float64
	Text string
}

// colours is how many regions have a colour of their own.
const colours = 5

// WriteChart writes the report as one HTML file for people. It needs no other file and no network.
func (r *Report) WriteChart(w io.Writer) error {
	p := page{Report: r, Period: period(r.BinSeconds), Title: "Nobody would be denied"}
	if r.Denied > 0 {
		p.Title = percent(r.DeniedShare) + " of the requests would be denied"
	}
	p.Text = strings.TrimSpace(r.sentence() + " " + r.waits() + " " + r.unmatched())
	sums, denied := make([]int, len(r.Series)), make([]int, len(r.Series))
	for i, bin := range r.Series {
		for region := range r.Regions {
			sums[i] += bin.Requests[region]
			denied[i] += bin.Denied[region]
		}
		p.Most, p.MostDenied = max(p.Most, sums[i]), max(p.MostDenied, denied[i])
	}
	p.Most, p.MostDenied = round(p.Most), round(p.MostDenied)
	// The first region is drawn last, at the bottom.
	for region := len(r.Regions) - 1; region >= 0; region-- {
		p.Layers = append(p.Layers, layer{r.Regions[region], region % colours, steps(sums, p.Most)})
		for i, bin := range r.Series {
			sums[i] -= bin.Requests[region]
		}
	}
	p.DeniedPath = steps(denied, p.MostDenied)
	p.Ticks = r.ticks()
	for _, v := range r.Compared {
		p.Widest = max(p.Widest, v.DeniedShare)
	}
	if err := chart.Execute(w, p); err != nil {
		return fmt.Errorf("write chart: %w", err)
	}
	return nil
}

// sentence says whose requests are denied.
func (r *Report) sentence() string {
	switch {
	case r.Denied == 0:
		return "All " + r.span() + " stay within the limits."
	case r.DeniedKeys == 1:
		return fmt.Sprintf("%s of %s. All of them are from %s.", number(r.Denied), r.span(), r.Keys[0].Key)
	}
	return fmt.Sprintf("%s of %s. They are from %s keys, and %s of them from %s.",
		number(r.Denied), r.span(), number(r.DeniedKeys), percent(share(r.Keys[0].Denied, r.Denied)), r.Keys[0].Key)
}

// steps draws an area of 1000 by 100: one step for each value.
func steps(values []int, most int) string {
	var b strings.Builder
	b.WriteString("M0 100")
	last := -1.0
	for i, v := range values {
		if y := 100 - 100*float64(v)/float64(max(most, 1)); y != last {
			fmt.Fprintf(&b, "H%.5gV%.4g", 1000*float64(i)/float64(len(values)), y)
			last = y
		}
	}
	b.WriteString("H1000V100Z")
	return b.String()
}

// round returns the upper end of a scale: a number with one or two digits and zeros.
func round(most int) int {
	power := 1
	for most > 10*power {
		power *= 10
	}
	for _, tenths := range []int{10, 12, 15, 20, 25, 30, 40, 50, 60, 80} {
		if end := tenths * power / 10; tenths*power%10 == 0 && end >= most {
			return end
		}
	}
	return 10 * power
}

// period writes the length of a bin, like "10 minutes".
func period(seconds int) string {
	for _, unit := range []struct {
		seconds int
		name    string
	}{{86400, "day"}, {3600, "hour"}, {60, "minute"}, {1, "second"}} {
		switch n := seconds / unit.seconds; {
		case n == 1:
			return unit.name
		case n > 1:
			return fmt.Sprintf("%d %ss", n, unit.name)
		}
	}
	return ""
}

// maxTicks is how many labels the time axis has at most.
const maxTicks = 8

// ticks returns labels at round times.
func (r *Report) ticks() (all []tick) {
	if len(r.Series) == 0 {
		return nil
	}
	start := r.Series[0].At
	length := time.Duration(len(r.Series)*r.BinSeconds) * time.Second
	const day = 24 * time.Hour
	every := time.Second
	for _, every = range []time.Duration{
		time.Second, 10 * time.Second, time.Minute, 5 * time.Minute, 15 * time.Minute, time.Hour, 3 * time.Hour, 6 * time.Hour, 12 * time.Hour,
		day, 2 * day, 7 * day, 30 * day, 90 * day, 365 * day,
	} {
		if length/every < maxTicks {
			break
		}
	}
	layout := "15:04"
	switch {
	case every >= day:
		layout = "Mon 2 Jan"
	case every < time.Minute:
		layout = "15:04:05"
	}
	for at := start.Truncate(every); at.Before(start.Add(length)); at = at.Add(every) {
		if at.Before(start) {
			continue
		}
		text := at.Format(layout)
		if every < day && at.Equal(at.Truncate(day)) {
			text = at.Format("Mon 2 Jan")
		}
		all = append(all, tick{100 * float64(at.Sub(start)) / float64(length), text})
	}
	return all
}
