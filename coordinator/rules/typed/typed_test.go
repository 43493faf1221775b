package typed

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// check compares a result with want. If want starts with "! ", it expects an error that contains the rest.
func check(t *testing.T, text, want, have string, err error) {
	t.Helper()
	if part, refused := strings.CutPrefix(want, "! "); refused != (err != nil) || refused && !strings.Contains(err.Error(), part) || !refused && have != want {
		t.Errorf("%q: want %s, have %s, %v", text, want, have, err)
	}
}

func TestRate(t *testing.T) {
	for text, want := range map[string]string{
		"7/minute": "7 1m0s", "7/m": "7 1m0s", "7/MINUTE": "7 1m0s", "7/minutes": "7 1m0s", "7/Mins": "7 1m0s", "7/60s": "7 1m0s",
		"7/S": "7 1s", "7/1d": "7 24h0m0s", " 1_500 / hr ": "1500 1h0m0s", "7 per 5 minutes": "7 5m0s", "0/week": "0 168h0m0s",
		"7/month": "7 720h0m0s", "4294967295/y": "4294967295 8760h0m0s", "7/ms": "7 1ms",
		"7": "! has no period", "7/": "! is not a unit", "7/fortnight": "! `fortnight` is not a unit",
		"7/M":     "! minute or a month",
		"1,500/h": "! `1,500` is not a whole number", "1.500/h": "! not a whole number", "-1/h": "! not a whole number",
		"/h":           "! not a whole number",
		"4294967296/h": "! the maximum is 4294967295", "7/0s": "! longer than zero", "7/-1m": "! longer than zero",
		"7/5": "! not a duration",
	} {
		n, period, err := Rate(text)
		check(t, text, want, fmt.Sprint(n, period), err)
	}
}

func TestDuration(t *testing.T) {
	for text, want := range map[string]string{
		"250ms": "250ms", "0": "0s", "-1s": "-1s", "3d": "72h0m0s", "1d12h": "36h0m0s", "1.5d": "36h0m0s", "2 weeks": "336h0m0s",
		"1 Hour 30 MIN": "1h30m0s", "": "! not a duration", "3": "! not a duration", "d": "! not a duration",
		"1d2":  "! not a duration",
		"300y": "! too long", "200y200y": "! too long", "99999999999999999999d": "! too long",
		"3 dayz": "! `dayz` is not a unit",
	} {
		d, err := Duration(text)
		check(t, text, want, d.String(), err)
	}
}

func TestTime(t *testing.T) {
	for text, want := range map[string]string{
		"2029-06-02": "06-01 22:00:00", "2029-06-02T09:30": "06-02 07:30:00", "2029-06-02 9:30:15": "06-02 07:30:15",
		"2029-06-02T09:30:15Z": "06-02 09:30:15", "2029-06-02t09:30:15.5z": "06-02 09:30:15", "2029-06-02 09:30 UTC": "06-02 09:30:00",
		"2029-06-02 09:30 EET": "06-02 07:30:00", "2029-06-02T09:30:00-05:00": "06-02 14:30:00", "2029-06-02 09:30 +04": "06-02 05:30:00",
		"2029-06-02 09:30:00 +0530 IST": "06-02 04:00:00",
		"2029-06-02 09:30 CST":          "! this machine's zone", "2029-02-30": "! not a valid date",
		"02/06/2029": "! is not a date", "": "! is not a date",
	} {
		at, err := Time(text, time.FixedZone("EET", 2*3600))
		check(t, text, want, at.UTC().Format("01-02 15:04:05"), err)
	}
}

func FuzzWhatIsReadCanBePrintedAndReadAgain(f *testing.F) {
	f.Add("1_0 per 1.5 d")
	f.Fuzz(func(t *testing.T, text string) {
		n, period, err := Rate(text)
		if err != nil {
			return
		}
		if m, again, err := Rate(fmt.Sprintf("%d/%v", n, period)); err != nil || m != n || again != period {
			t.Errorf("%q is %d/%v, and then %d/%v, %v", text, n, period, m, again, err)
		}
	})
}
