package rules

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules/normal"
)

// documentWithLimits returns a document whose descriptors all have a limit.
func documentWithLimits(descriptors ...string) []quota.Source {
	text := []byte("domain: d\ndescriptors:\n")
	for i, d := range descriptors {
		text = fmt.Appendf(text, "- {%s, rate_limit: {unit: minute, requests_per_unit: %d}}\n", d, i+1)
	}
	return []quota.Source{{Name: "d.yaml", Text: string(text)}}
}

func unnormalizedRules(t testing.TB) *Set {
	t.Helper()
	set, err := Parse(documentWithLimits(
		"key: path", "key: path, value: /help/", "key: path, value: /men%C3%BC", "key: path, value: /both/", "key: path, value: /both",
		"key: path, value: '/find?q=1'", "key: path, value: /first/*", "key: path, value: /*/edit/", "key: path, value: /last/*",
		"key: host, value: 'WWW.Books.test:8443'", "key: host, value: '*.Books.test'",
		"key: ip", "key: ip, value: '2001:DB8:0:5::9'", "key: ip, value: 172.16.0.0/12", "key: ip, value: 172.20.0.1", "key: ip, value: '172.21.*'",
		"key: ip, range: 192.0.2.0/24", "key: ip, range: 192.0.2.128/25, share_threshold: true", "key: ip, range: '2001:db8:100::/40'",
		"key: user",
	))
	if err != nil {
		t.Fatal(err)
	}
	return set
}

var testSources = []Source{
	{Key: "path", Form: normal.Path}, {Key: "host", Form: normal.Host}, {Key: "ip", Form: normal.Address},
}

func TestTheNormalFormOfARuleIsASecondTry(t *testing.T) {
	set := unnormalizedRules(t)
	for _, c := range []struct {
		reason, entry, sourced, literal string // the last two are the keys, "" without a rule
	}{
		{"a final slash", "path=/help", "path=/help/", "path=/help/"},
		{"an escape", "path=/menü", "path=/men%25C3%25BC", "path=/men%C3%BC"},
		{"what is written comes first", "path=/both", "path=/both", "path=/both"},
		{"a rule with a query is for no path", "path=/find", "path=/find", "path=/find"},
		{"a pattern", "path=/7/edit", "path=/7/edit/", "path=/7/edit/"},
		{"an earlier pattern", "path=/first/edit", "path=/first/edit", "path=/first/edit"},
		{"a later pattern", "path=/last/edit", "path=/last/edit/", "path=/last/edit/"},
		{"capitals and a port", "host=www.books.test", "host=WWW.Books.test:8443", ""},
		{"a pattern with capitals", "host=a.books.test", "host=a.Books.test", ""},
		{"a network without its address", "ip=2001:db8:0:5::/64", "ip=2001:db8:0:5::/64", "ip=2001:db8:0:5::/64"},
		{"the next network", "ip=2001:db8:0:4::/64", "ip=2001:db8:0:4::/64", "ip=2001:db8:0:4::/64"},
		{"a network as a value has one bucket", "ip=172.17.3.4", "ip=172.16.0.0/12", "ip=172.17.3.4"},
		{"an address in it", "ip=172.20.0.1", "ip=172.20.0.1", "ip=172.20.0.1"},
		{"a pattern in it", "ip=172.21.0.1", "ip=172.21.0.1", "ip=172.21.0.1"},
		{"a range has a bucket for each", "ip=192.0.2.7", "ip=192.0.2.7@192.0.2.0/24", "ip=192.0.2.7@192.0.2.0/24"},
		{"the smallest range, shared", "ip=192.0.2.200", "ip=*@192.0.2.128/25", "ip=*@192.0.2.128/25"},
		{"a range of IPv6", "ip=2001:db8:1ff::/64", "ip=2001:db8:1ff::/64@2001:db8:100::/40", "ip=2001:db8:1ff::/64@2001:db8:100::/40"},
		{"no address", "ip=unknown", "ip=unknown", "ip=unknown"},
	} {
		key, value, _ := strings.Cut(c.entry, "=")
		for i, sources := range [][]Source{testSources, nil} {
			given := []Entry{{key, value}}
			entries := set.Resolve("d", given, sources)
			have := ""
			if rule := set.Match("d", entries); rule != nil {
				k := rule.Key("d", entries, 0)
				if found, _ := set.LimitOf(k); found != rule {
					t.Errorf("%s: the coordinator does not find %s for %s", c.reason, rule.ID, k)
				}
				have = strings.TrimPrefix(string(k), "d|")
			}
			if want := []string{c.sourced, c.literal}[i]; have != want || given[0].Value != value {
				t.Errorf("%s, from %v: want %q, have %q; the request has %v", c.reason, sources, want, have, given)
			}
		}
	}
}

func TestTheOrderOfEntriesIsFoundAtTheSecondTry(t *testing.T) {
	set, err := Parse([]quota.Source{{Name: "d.yaml", Text: `{domain: d, descriptors: [
  {key: path, value: /pay/, descriptors: [{key: ip, range: 10.0.0.0/8, rate_limit: {unit: hour, requests_per_unit: 1}}]}]}`}})
	if err != nil {
		t.Fatal(err)
	}
	entries := []Entry{{"ip", "10.1.2.3"}, {"path", "/pay"}}
	set.ArrangeFrom("d", entries, testSources)
	if have := fmt.Sprint(set.Resolve("d", entries, testSources)); have != "[path=/pay/ ip=10.1.2.3@10.0.0.0/8]" {
		t.Errorf("have %s", have)
	}
}

func TestPlainRulesAreResolvedWithoutMemory(t *testing.T) {
	set, err := Parse(documentWithLimits("key: ip", "key: ip, value: 192.0.2.1", "key: path, value: /a"))
	if err != nil {
		t.Fatal(err)
	}
	for _, entries := range [][]Entry{{{"ip", "192.0.2.2"}}, {{"ip", "2001:db8::/64"}}, {{"path", "/b"}}} {
		if n := testing.AllocsPerRun(10, func() { set.Resolve("d", entries, testSources) }); n != 0 {
			t.Errorf("%v: %v allocations", entries, n)
		}
	}
}

func TestReadings(t *testing.T) {
	set := unnormalizedRules(t)
	for typed, want := range map[Entry]string{
		{"user", "Ann.Lee"}:          "[[user=Ann.Lee]]",
		{"ip", "198.51.100.1"}:       "[[ip=198.51.100.1]]",
		{"ip", "2001:db8:7::1"}:      "[[ip=2001:db8:7::1] [ip=2001:db8:7::/64]]",
		{"ip", "2001:db8:7::/56"}:    "[[ip=2001:db8:7::/56]]",
		{"ip", "2001:DB8:0:5::9"}:    "[[ip=2001:DB8:0:5::9] [ip=2001:db8:0:5::9]]",
		{"ip", "2001:DB8:7::1"}:      "[[ip=2001:DB8:7::1] [ip=2001:db8:7::1] [ip=2001:db8:7::/64]]",
		{"ip", "2001:db8:7::1/128"}:  "[[ip=2001:db8:7::1/128] [ip=2001:db8:7::1] [ip=2001:db8:7::/64]]",
		{"ip", "[2001:db8:7::01]"}:   "[[ip=[2001:db8:7::01]] [ip=2001:db8:7::1] [ip=2001:db8:7::/64]]",
		{"ip", "2001:DB8:7:0::/64"}:  "[[ip=2001:DB8:7:0::/64] [ip=2001:db8:7::/64]]",
		{"ip", "::FFFF:c633:6401"}:   "[[ip=::FFFF:c633:6401] [ip=::ffff:198.51.100.1] [ip=198.51.100.1]]",
		{"ip", "198.51.100.1/32"}:    "[[ip=198.51.100.1/32] [ip=198.51.100.1]]",
		{"ip", "192.0.2.7"}:          "[[ip=192.0.2.7@192.0.2.0/24]]",
		{"path", "/cart/"}:           "[[path=/cart/] [path=/cart]]",
		{"path", "/last/"}:           "[[path=/last/]]",
		{"host", "www.books.test"}:   "[[host=WWW.Books.test:8443]]",
		{"host", "Other.books.test"}: "[[host=other.Books.test]]",
		{"nobody", "/a/"}:            "[[nobody=/a/]]",
	} {
		if have := fmt.Sprint(set.Readings("d", []Entry{typed})); have != want {
			t.Errorf("%v: want %s, have %s", typed, want, have)
		}
	}
}

func TestRangesAndSpellingsOfUnitsNeedANewerCluster(t *testing.T) {
	for _, c := range []struct {
		descriptor, unit string
		needs            quota.ClusterVersion
		problem          string
	}{
		{"value: 10.0.0.0/8", "MINUTE", quota.FirstVersion, ""},
		{"range: 10.0.0.0/8", "minute", quota.CustomerVersion, ""},
		{"range: 10.0.0.1", "minute", quota.CustomerVersion, ""},
		{"value: a", "Minutes", quota.CustomerVersion, ""},
		{"value: a", "60s", quota.CustomerVersion, ""},
		{"value: a", "5m", 0, "`unit_multiplier: 5`"},
		{"range: 10.1.0.0/8", "minute", 0, "the network is 10.0.0.0/8"},
		{"range: 10.0.0.1-10.0.0.9", "minute", 0, "must be a network like"},
		{"range: '64:ff9b::/96'", "minute", 0, "write it as an IPv4 network"},
		{"range: 10.0.0.0/8, value: a", "minute", 0, "are mutually exclusive"},
	} {
		text := fmt.Sprintf("{domain: d, descriptors: [{key: ip, %s, rate_limit: {unit: %s, requests_per_unit: 1}}]}", c.descriptor, c.unit)
		set, err := Parse([]quota.Source{{Name: "d.yaml", Text: text}})
		if c.problem != "" && (err == nil || !strings.Contains(err.Error(), c.problem)) ||
			c.problem == "" && (err != nil || set.Needs() != c.needs || set.Rules()[0].Limits[0].Unit != UnitMinute) {
			t.Errorf("%+v: have version %d, %v", c, set.Needs(), err)
		}
	}
}

func TestARuleCoversOnlyTheAddressesThatItNames(t *testing.T) {
	set, err := Parse(documentWithLimits("key: ip", "key: ip, value: '2001:db8::2'", "key: ip, value: '2001:DB8::1'",
		"key: ip, range: '2001:db8::100/120'", "key: ip, value: '2001:db8:1::/64'", "key: ip, value: '2001:db8:1::1'"))
	if err != nil {
		t.Fatal(err)
	}
	if doubts := LintDoubts(set); len(doubts) > 0 {
		t.Errorf("have %v", doubts)
	}
	for address, want := range map[string]string{
		"2001:db8::1":   "2001:DB8::1",
		"2001:db8::2":   "2001:db8::2",
		"2001:db8::3":   "2001:db8::/64",
		"2001:db8::1ff": "2001:db8::/64@2001:db8::100/120",
		"2001:db8:1::1": "2001:db8:1::1",
		"2001:db8:1::2": "2001:db8:1::/64",
	} {
		source, value := SourceOf("ip", normal.Address, address, normal.IPv6Bits)
		if have := set.Resolve("d", []Entry{{"ip", value}}, []Source{source})[0].Value; have != want {
			t.Errorf("%s: have %s, want %s", address, have, want)
		}
		readings := set.Readings("d", []Entry{{"ip", address}})
		if !slices.ContainsFunc(readings, func(r []Entry) bool { return r[0].Value == want }) {
			t.Errorf("%s: the readings %v lack %s", address, readings, want)
		}
	}
}

func BenchmarkTenThousandRanges(b *testing.B) {
	var all []string
	for i := range 10_000 {
		all = append(all, fmt.Sprintf("key: ip, range: 10.%d.%d.0/24", i/256, i%256))
	}
	set, err := Parse(documentWithLimits(all...))
	if err != nil {
		b.Fatal(err)
	}
	entries := []Entry{{"ip", "10.30.7.9"}}
	for b.Loop() {
		if set.Match("d", set.Resolve("d", entries, testSources)) == nil {
			b.Fatal("no rule")
		}
	}
}

func TestADirectoryPatternMatchesItsDirectory(t *testing.T) {
	const prefix = "'/search/*'"
	for _, c := range []struct {
		reason string
		values []string // of the rules; "" has no value
		// The keys of /search/ and /search, "" without a rule.
		withSlash, withoutSlash string
	}{
		{"no other rule", []string{prefix}, "/search/", "/search/"},
		{"a rule for all paths", []string{"", prefix}, "/search/", "/search"},
		{"a later pattern", []string{prefix, "'/*'"}, "/search/", "/search"},
		{"an earlier pattern", []string{"'*arch'", prefix}, "/search", "/search"},
		{"a pattern for both spellings", []string{"'/search*'", "'/other/*'"}, "/search", "/search"},
		{"an exact rule", []string{prefix, "/search"}, "/search", "/search"},
		{"an exact rule with a slash", []string{prefix, "/search/"}, "/search/", "/search/"},
		{"an exact rule in another spelling", []string{prefix, "/s%65arch"}, "/s%2565arch", "/s%2565arch"},
		{"below a wildcard", []string{"'/*/*'"}, "/search/", "/search/"},
		{"two stars", []string{"'/search/**'"}, "/search/", "/search/"},
		{"a pattern in another spelling", []string{"'/s%65arch/*'"}, "/s%2565arch/", "/s%2565arch/"},
		{"a pattern for subdirectories", []string{"'/search/*/'", "'/other/*'"}, "", ""},
		{"behind that", []string{"'/search/*/'", prefix}, "/search/", "/search/"},
		{"another directory", []string{"'/searches/*'", "'/search/all/*'"}, "", ""},
	} {
		var descriptors []string
		for _, value := range c.values {
			descriptors = append(descriptors, "key: path, value: "+value)
		}
		set, err := Accepted(documentWithLimits(descriptors...))
		if err != nil {
			t.Fatal(err)
		}
		for target, want := range map[string]string{
			"/search/?q=1": c.withSlash, "//search//": c.withSlash, "/search/a/..": c.withSlash, "/search%2F": c.withSlash,
			"/search": c.withoutSlash, "/search?q=/": c.withoutSlash,
		} {
			sent := []Entry{{"path", normal.Path.Of(target, 0)}}
			entries := set.Resolve("d", sent, []Source{{Key: "path", Form: normal.Path.For(target)}})
			have := ""
			if rule := set.Match("d", entries); rule != nil {
				k := rule.Key("d", entries, 0)
				if found, _ := set.LimitOf(k); found != rule {
					t.Errorf("%s: the coordinator does not find %s for %s", c.reason, rule.ID, k)
				}
				have = strings.TrimPrefix(string(k), "d|path=")
			}
			if have != want {
				t.Errorf("%s, %s: have %q, want %q", c.reason, target, have, want)
			}
		}
	}
}

func TestAPathWithoutASlashKeepsARuleOfAnyOrderOrDepth(t *testing.T) {
	const limit = "rate_limit: {unit: hour, requests_per_unit: 1}"
	set := parseDescriptors(t, `
- {key: path, value: /search/*, descriptors: [{key: user, `+limit+`}, {key: zone, `+limit+`}]}
- {key: path, descriptors: [{key: method, `+limit+`}]}
- {key: user, descriptors: [{key: path, `+limit+`}]}
`)
	for _, c := range []struct {
		form        normal.Form
		other, want string
	}{
		{normal.Path, "user", "shop/user|path"},
		{normal.Path, "method", "shop/path|method"},
		{normal.Path, "zone", "shop/path=/search/*|zone"},
		{normal.Directory, "user", "shop/path=/search/*|user"},
	} {
		entries := []Entry{{c.other, "a"}, {"path", "/search"}}
		sources := []Source{{Key: "path", Form: c.form}}
		set.ArrangeFrom("shop", entries, sources)
		if have := set.Match("shop", set.Resolve("shop", entries, sources)); have == nil || have.ID != c.want {
			t.Errorf("form %d with %s: have %+v, want %s", c.form, c.other, have, c.want)
		}
	}
}
