package traffic

import (
	"fmt"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

// officeAndScraper returns a minute's log of five users in an office, and of an anonymous scraper. Each of the two
// addresses sends 300 requests. The scraper's come first.
func officeAndScraper(user func(i int) string) string {
	const line = `%s - %s [01/Jan/2027:10:00:%02d +0000] "GET / HTTP/1.1" 200 1 "-" "x"` + "\n"
	var b strings.Builder
	for second := range 60 {
		for i := range 5 {
			fmt.Fprintf(&b, line, "198.51.100.9", "-", second)
			fmt.Fprintf(&b, line, "203.0.113.7", user(i), second)
		}
	}
	return b.String()
}

func TestByUserOrElseByAddress(t *testing.T) {
	const limit = "rate_limit: {unit: minute, requests_per_unit: 100, quota: {enforcement: local_first}}}\n"
	api := ruleFile(t, "../../../deployments/rules/api.yaml")
	plain := document("- {key: user, " + limit + "- {key: remote_address, " + limit)
	named := officeAndScraper(func(i int) string { return fmt.Sprint("user", i) })
	unnamed := officeAndScraper(func(int) string { return "-" })
	const scraper, both = "198.51.100.9 ", "198.51.100.9 203.0.113.7 "
	for _, tt := range []struct {
		reason       string
		rules        []quota.Source
		log, mapped  string
		denied, says string
	}{
		{"the sample", api, named, "", scraper, "A request without user has anonymous=true"},
		{"written out", api, named, `user=user,else:anonymous="true",remote_address`, scraper, "address (50 %"},
		{"no user in the log", api, unnamed, "", "", "No request has user, so it is unknown which are anonymous"},
		{"all are anonymous", api, unnamed, `anonymous="true"`, both, ""},
		{"the address in place of the user", plain, named, "user=user,else:remote_address", scraper, "remote_address (50 %"},
		{"the address beside the user", plain, named, "", both, ""},
	} {
		for _, file := range []string{"-", write(t, map[string]string{"log": tt.log}) + "/log"} {
			r, err := Play(t.Context(), Options{
				Rules: tt.rules, Map: strings.Fields(tt.mapped), Inputs: []Input{{"eu", file}}, Stdin: strings.NewReader(tt.log),
			})
			must(t, err)
			denied := ""
			for _, address := range strings.Fields(both) {
				if strings.Contains(fmt.Sprint(r.Keys), address) {
					denied += address + " "
				}
			}
			says := fmt.Sprint(r.Warnings, r.Assumed)
			if denied != tt.denied || r.Requests != 600 || !strings.Contains(says, tt.says) {
				t.Errorf("%s, from %s: of %d requests, it denies %q, and says %s", tt.reason, file, r.Requests, denied, says)
			}
		}
	}
}

func TestAFallbackWithoutEffectIsRefused(t *testing.T) {
	const limit = "rate_limit: {unit: minute, requests_per_unit: 1}"
	rules := document("- {key: user, " + limit + "}\n- {key: path, descriptors: [{key: ip, " + limit + "}]}")
	for mapped, want := range map[string]string{
		"user=user,else:ip":        "has ip in the place of user",
		"user=user,else:address":   `has the key "address"`,
		"user=user,else:":          `has the key ""`,
		`user=user,else:path="/a,`: "write a constant as",
	} {
		_, err := Play(t.Context(), Options{Rules: rules, Map: []string{mapped}})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: have %v, want %q", mapped, err, want)
		}
	}
}

// playText replays one log, from a file.
func playText(t *testing.T, o Options, log string) *Report {
	t.Helper()
	o.Inputs = append(o.Inputs, Input{"eu", write(t, map[string]string{"log": log}) + "/log"})
	r, err := Play(t.Context(), o)
	must(t, err)
	return r
}

func TestAPreflightHasNoFallback(t *testing.T) {
	const limit = "rate_limit: {unit: hour, requests_per_unit: %d, quota: {enforcement: local_first}}"
	user := fmt.Sprintf("- {key: user, "+limit+"}\n", 100)
	address := fmt.Sprintf("- {key: remote_address, "+limit+"}\n", 15)
	anonymous := fmt.Sprintf("- {key: anonymous, descriptors: [{key: remote_address, "+limit+"}]}\n", 4)
	log := "time,method,user,ip\n"
	for i := range 10 {
		log += fmt.Sprintf("%d,OPTIONS,,192.0.2.1\n%[1]d,GET,ann,192.0.2.1\n", monday+i)
	}
	for _, c := range []struct {
		reason, rules, mapped string
		denied                int
	}{
		{"as in the samples", user + anonymous, "", 0},
		{"the cap by address counts it", user + anonymous + address, "", 5},
		{"written out", user + anonymous, `user=user,else:anonymous="true",remote_address`, 0},
		{"by address instead", user + strings.Replace(address, "15", "4", 1), "user=user,else:remote_address", 0},
		{"all others are anonymous", anonymous, `anonymous="true"`, 6},
	} {
		r := playText(t, Options{Rules: document(c.rules), Map: strings.Fields(c.mapped)}, log)
		if r.Denied != c.denied || !strings.Contains(fmt.Sprint(r.Assumed), "CORS preflights (10 of them)") {
			t.Errorf("%s: have %d denied, want %d; assumed: %q", c.reason, r.Denied, c.denied, r.Assumed)
		}
	}
}

func TestAFewUsersDoNotSilenceTheWarningAboutAnonymousRequests(t *testing.T) {
	api := ruleFile(t, "../../../deployments/rules/api.yaml")
	logOf := func(named, anonymous int) string {
		return "time,user,ip\n" + strings.Repeat(fmt.Sprint(monday, ",admin,192.0.2.1\n"), named) +
			strings.Repeat(fmt.Sprint(monday, ",,192.0.2.2\n"), anonymous)
	}
	const warning = "it is unknown which are anonymous"
	for _, c := range []struct {
		named, anonymous int
		isWarned         bool
	}{{1, 600, true}, {1, 9, true}, {12, 600, true}, {60, 540, false}, {1, 0, false}} {
		r := playText(t, Options{Rules: api}, logOf(c.named, c.anonymous))
		if strings.Contains(fmt.Sprint(r.Warnings), warning) != c.isWarned {
			t.Errorf("%+v: have %q", c, r.Warnings)
		}
	}
	us := Input{"us", write(t, map[string]string{"log": logOf(50, 5)}) + "/log"}
	r := playText(t, Options{Rules: api, Inputs: []Input{us}}, logOf(0, 20))
	if have := fmt.Sprint(r.Warnings); !strings.Contains(have, "20 of 20 requests in eu have no user") ||
		strings.Count(have, warning) != 1 {
		t.Errorf("only one region logs users: have %s", have)
	}
}
