package verdict

import (
	"cmp"
	"fmt"
	"math"
	"strings"
	"time"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

const day = 24 * time.Hour

// units are the units of rules, the longest first.
var units = []struct {
	length time.Duration
	name   string
}{
	{365 * day, "year"}, {30 * day, "month"}, {7 * day, "week"}, {day, "day"},
	{time.Hour, "hour"}, {time.Minute, "minute"}, {time.Second, "second"},
}

// period returns the exact period of a limit, like "minute" or "10 minutes".
func period(d time.Duration) string {
	for _, u := range units {
		if d == u.length {
			return u.name
		}
		if d%u.length == 0 {
			return fmt.Sprintf("%d %ss", d/u.length, u.name)
		}
	}
	return d.String()
}

// roughly rounds a duration to the longest unit of which it has at least two, like "90 seconds" or "3 hours".
func roughly(d time.Duration) string {
	for _, u := range units {
		if d >= 2*u.length && u.length <= day {
			return fmt.Sprintf("%d %ss", d.Round(u.length)/u.length, u.name)
		}
	}
	return "1 second"
}

// retryOf returns how long a denied client is told to wait. Like Retry-After, it rounds up to seconds.
func retryOf(v *quoratev1.Verdict) string {
	seconds := math.Ceil(float64(v.GetRetryUs()) / 1e6)
	return roughly(time.Duration(seconds) * time.Second)
}

func ago(d *quoratev1.Denial) string {
	if ageOf(d) < 3*time.Second {
		return "a moment ago"
	}
	return roughly(ageOf(d)) + " ago"
}

// until returns " until 2 Jan 2027, 15:04 UTC" for a Unix time, or "" for 0.
func until(unix int64) string {
	if unix == 0 {
		return ""
	}
	layout := "2 Jan 2006, 15:04 UTC"
	if unix%60 != 0 {
		layout = "2 Jan 2006, 15:04:05 UTC"
	}
	return " until " + time.Unix(unix, 0).UTC().Format(layout)
}

// describeBlock says who has blocked or banned a key, and why.
func describeBlock(b *quoratev1.Block) string {
	text := b.GetDescriptor_() + " is blocked"
	switch who := b.GetWho(); {
	case b.GetBan():
		return b.GetDescriptor_() + " is banned by the " + who
	case who == "" || who == "unknown":
	case b.GetProven():
		text += " by " + who
	default:
		text += " by " + who + " (name not verified)"
	}
	if b.GetReason() != "" {
		text += ` for "` + b.GetReason() + `"`
	}
	return text
}

func blockEnd(b *quoratev1.Block) string {
	return cmp.Or(until(b.GetUntil().GetSeconds()), " with no expiry")
}

// byLatestEnd sorts the block that lasts longest first.
func byLatestEnd(a, b *quoratev1.Block) int {
	end := func(b *quoratev1.Block) int64 { return cmp.Or(b.GetUntil().GetSeconds(), math.MaxInt64) }
	return cmp.Compare(end(b), end(a))
}

// regionsOf lists the regions of one or more dry runs, like "ap, eu and us".
func regionsOf(all []*quoratev1.Verdict) string {
	var names []string
	for _, v := range all {
		names = append(names, v.GetRegion())
	}
	last := len(names) - 1
	if last == 0 {
		return names[0]
	}
	return strings.Join(names[:last], ", ") + " and " + names[last]
}

// capitalize needs a text that begins with an ASCII letter.
func capitalize(text string) string { return strings.ToUpper(text[:1]) + text[1:] }

// describeLifting says that the verdict on a descriptor need not be that on its request.
func describeLifting(l *quoratev1.LiftingRules) string {
	which := "the rule " + l.GetFirst()
	if l.GetCount() > 1 {
		which += fmt.Sprintf(" or one of %d more", l.GetCount()-1)
	}
	return "Another rule can lift this limit, if a further descriptor of the request matches " + which + "."
}

// describeShadowAgents says that a verdict holds only for some agents of its region.
func describeShadowAgents(v *quoratev1.Verdict) string {
	const format = "In %s, shadow mode is on in %d of %d agents, so all requests pass there; " +
		"the verdict is that of the others."
	return fmt.Sprintf(format, v.GetRegion(), v.GetShadowAgents(), v.GetAgents())
}

// describeOverdueHolds names the regions without which the estimates of crashed calls cannot expire.
func describeOverdueHolds(regions []string) string {
	return "Overdue holds cannot expire without a report from " + strings.Join(regions, ", ") +
		", where their calls may have been settled."
}
