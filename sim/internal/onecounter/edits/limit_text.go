package edits

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/quorate/quorate/sim/internal/onecounter/ratemodel"
)

// A step writes a limit as "100/hour,burst=50", with the keys of a rule's quota, or as "unlimited".
const unlimited = "unlimited"

var unitNames = map[time.Duration]string{time.Second: "second", time.Minute: "minute", time.Hour: "hour"}

// defaultLimit returns the limit of a rule that sets only a rate and an algorithm.
func defaultLimit(r ratemodel.Rate, algorithm string) ratemodel.Limit {
	l := ratemodel.Limit{Rate: r, Burst: r.Requests, Algorithm: algorithm, Enforcement: ratemodel.Strict}
	l.StandingShare = 0.9
	if l.IsWindow() {
		l.StandingShare = 0.1
	}
	return l
}

// options returns the keys of a limit's quota that differ from their defaults, each joined to its value by separator.
func options(l ratemodel.Limit, separator string) (all []string) {
	add := func(key string, value, usual any) {
		if value != usual {
			all = append(all, fmt.Sprint(key, separator, value))
		}
	}
	usual := defaultLimit(l.Rate, l.Algorithm)
	add("algorithm", l.Algorithm, ratemodel.TokenBucket)
	add("enforcement", l.Enforcement, usual.Enforcement)
	add("burst", l.Burst, usual.Burst)
	add("standing_share", l.StandingShare, usual.StandingShare)
	return all
}

func formatRate(r ratemodel.Rate) string { return fmt.Sprint(r.Requests, "/", unitNames[r.Unit]) }

func formatLimit(l ratemodel.Limit) string {
	if l.IsUnlimited() {
		return unlimited
	}
	return strings.Join(append([]string{formatRate(l.Rate)}, options(l, "=")...), ",")
}

func parseRate(text string) (ratemodel.Rate, error) {
	number, name, _ := strings.Cut(text, "/")
	for unit := range unitNames {
		if unitNames[unit] == name {
			requests, err := strconv.ParseInt(number, 10, 64)
			return ratemodel.Rate{Requests: requests, Unit: unit}, err
		}
	}
	return ratemodel.Rate{}, fmt.Errorf("unknown unit %q; use second, minute or hour", name)
}

func parseLimit(text string) (ratemodel.Limit, error) {
	if text == unlimited {
		return ratemodel.Limit{}, nil
	}
	parts := strings.Split(text, ",")
	rate, err := parseRate(parts[0])
	l := defaultLimit(rate, ratemodel.TokenBucket)
	for i := 1; i < len(parts) && err == nil; i++ {
		switch key, value, _ := strings.Cut(parts[i], "="); {
		case key == "algorithm" && i == 1:
			l = defaultLimit(rate, value)
		case key == "enforcement":
			l.Enforcement = value
		case key == "burst":
			l.Burst, err = strconv.ParseInt(value, 10, 64)
		case key == "standing_share":
			l.StandingShare, err = strconv.ParseFloat(value, 64)
		default:
			err = fmt.Errorf("unexpected key %q; use algorithm first, then enforcement, burst or standing_share", key)
		}
	}
	return l, err
}
