package blocklist

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/rules/normal"
)

// outcome parses text, and returns its blocks joined by "; " followed by any warnings, or "! " and the errors.
func outcome(text, key string) string {
	l, err := Read(strings.NewReader(text), key)
	switch {
	case err != nil:
		return "! " + err.Error()
	case l.Problems.Len() > 0:
		return "! " + l.Problems.Text("")
	}
	var blocks []string
	for _, entries := range l.Keys {
		var pairs []string
		for _, e := range entries {
			pairs = append(pairs, strings.TrimPrefix(e.Key+"="+e.Value, key+"="))
		}
		blocks = append(blocks, strings.Join(pairs, " "))
	}
	return strings.Join(blocks, "; ") + strings.TrimSpace(l.Warnings.Text(" ~"))
}

// check maps each input to its expected blocks. In an expectation, "~" introduces the start of a warning, and "! " a
// substring of an error.
func check(t *testing.T, key string, cases map[string]string) {
	t.Helper()
	for text, want := range cases {
		have := outcome(text, key)
		part, fails := strings.CutPrefix(want, "! ")
		warns := strings.Contains(want, "~") && strings.HasPrefix(have, want)
		if have != want && !warns && (!fails || have[0] != '!' || !strings.Contains(have, part)) {
			t.Errorf("%.200q: have %q, want %q", text, have, want)
		}
	}
}

func TestListsOfAddresses(t *testing.T) {
	const both = "10.1.1.1; 10.2.0.0/16"
	const request = ` - bo [03/Feb/2025:12:00:00 +0000] "GET /a#b HTTP/1.1" 200 5 "-" "Chrome/130.0.0.0"`
	for _, text := range []string{
		"# bots\n  deny 10.1.1.1;  # since May\ndeny 10.2.0.0/16;",
		"Deny from 10.1.1.1 10.2.0.0/255.255.0.0",
		"Require not ip 10.1.1.1\nRequire not ip 10.2.0.0/16",
		"-A INPUT -s 10.1.1.1/32 -j DROP\nsudo ufw deny from 10.2.0.0/16 to any",
		"     12 10.1.1.1\n1234567 10.2.0.0/16",
		"10.1.1.1,310\n10.2.0.0/16 1;",
		"• 10.1.1.1:8443\n2. `10.2.0.0/16`",
		"---\n- \"10.1.1.1\"\n- '10.2.*.*'",
		"; a feed\n10[.]1.1[.]1 ; case 7\n10.2.0.0 - 10.2.255.255 // a hoster",
		"\x1b[31m10.1.1.1\x1b[0m\n10.2.0.0 255.255.0.0\u200b",
		"[\n  \"10.1.1.1\",\n  \"10.2.0.0/16\"\n]",
		"10.1.1.1, 10.2.0.0/16",
		"```\n10.1.1.1" + request + " \"-\"\n10.2.0.0/16\n```",
		"2025/02/03 12:00:00 [error] 7#7: *1 limiting requests by zone \"one\", client: 10.1.1.1, server: a\n10.2.0.0/16",
		"[Mon Feb 03 12:00:00 2025] [auth:error] [pid 7] [client 10.1.1.1:5000] denied\n10.2.0.0/16",
	} {
		check(t, "ip", map[string]string{text: both})
		check(t, "caller", map[string]string{text: both})
	}
	check(t, "ip", map[string]string{
		"IP Address\r\n10.1.1.1\r\n[fd00::1]:443":             "10.1.1.1; fd00::1",
		"\xff\xfe:\x00:\x001\x00\r\x00\n\x00":                 "::1",
		"10.1.1.4-8":                                          "10.1.1.4/30; 10.1.1.8",
		"hits,client_ip\n7,10.1.1.1":                          `10.1.1.1~:1: only the column "client_ip" is read`,
		"    ip\n----------\n 10.1.1.1\n(1 row)":              "10.1.1.1",
		`{"ip": "10.1.1.1"}`:                                  "10.1.1.1",
		"=\"unknown\"\n=" + strings.Repeat("0a", 16):          "unknown; =" + strings.Repeat("0a", 16),
		"10.1.1.1\n10.1.1.256\nshop.test":                     "! :2: `10.1.1.256` is not an IP address",
		"10.1.1.1\n010.1.1.2":                                 "! :2:",
		"10.1.1.9-10.1.1.1":                                   "! is not an IP address",
		"allow 10.1.1.1;\ndeny all;":                          "! :1: `allow 10.1.1.1;` is an allow rule",
		"Require ip 10.1.1.1":                                 "! is an allow rule",
		"-A INPUT -s 10.1.1.1 -p tcp --dport 22 -j DROP":      "! more than an address",
		"10.1.1.1,10.1.1.9\n10.2.1.1,10.2.1.9":                "! more than an address",
		"10.1.1.1 is ours\n!10.1.1.2":                         "! more than an address",
		"10.1.1.0 255.0.255.0":                                "! more than an address",
		"10.1.1.64 26":                                        "! may not be a count",
		"10.1.1.1 0;":                                         "! may not be a count",
		"10.9.9.9" + request + ` "10.1.1.1, 10.9.9.8"`:        "! one may be your proxy",
		"ip,netmask\n10.1.1.0,255.255.255.0":                  "! may belong to the address",
		"ip,action\n10.1.1.1,block\n10.1.1.2,Allow":           "! :3: its action is `Allow`",
		"ip,note\n,none\n10.1.1.1,x":                          "! :2:",
		"ip=10.1.1.1":                                         "! omit --key",
		strings.Repeat("fd00::1-fd00::ffff:ffff:fffe\n", 600): "! at most 50000",
	})
}

func TestWholeConfigurations(t *testing.T) {
	const both = "10.1.1.1; 10.2.0.0/16"
	for _, text := range []string{
		"<RequireAll>\n  Require all granted\n  Require not ip 10.1.1.1\n\tRequire\tnot ip 10.2.0.0/16\n</RequireAll>\n",
		"<Directory \"/var/www\">\r\nOrder Allow, Deny\r\nAllow from all # the rest\r\nDeny from 10.1.1.1\r\n" +
			"Deny from 10.2.0.0/16\r\n</Directory>",
		"<IfModule mod_authz_core.c>\n<RequireAll>\nRequire all granted\n<RequireNone>\nRequire ip 10.1.1.1 10.2.0.0/16\n" +
			"</RequireNone>\n</RequireAll>\n</IfModule>",
		"location / {\n  deny 10.1.1.1;\n  deny 10.2.0.0/16;\n  allow all;\n}",
		"iptables -N feed\niptables -A feed -s 10.1.1.1 -j DROP\niptables -A feed -s 10.2.0.0/16 -j DROP\n" +
			"iptables -I INPUT -j feed",
		"#!/bin/sh\nset -e\nIPT=/sbin/iptables\n$IPT -w -N feed 2>/dev/null || true\n$IPT -F feed\n" +
			"/sbin/iptables -t raw -A feed -j DROP -s 10.1.1.1\n" +
			"${IPT} -A feed -m iprange --src-range 10.2.0.0-10.2.255.255 -j DROP\n$IPT -A feed -j RETURN\n" +
			"iptables-save > /etc/iptables/rules.v4\necho done\nexit 0",
		"# Generated by iptables-save\n*filter\n:INPUT ACCEPT [0:0]\n:feed - [0:0]\n-A INPUT -i lo -j ACCEPT\n" +
			"-A INPUT -j feed\n-A feed -s 10.1.1.1/32 -m comment --comment \"a scraper\" -j DROP\n" +
			"-A feed -s 10.2.0.0/16 -j REJECT --reject-with icmp-port-unreachable\nCOMMIT",
	} {
		check(t, "ip", map[string]string{text: both})
		check(t, "caller", map[string]string{text: both})
	}
	const deny = "Deny from 10.1.1.1\n"
	check(t, "ip", map[string]string{
		"<Location /admin>\n" + deny + "</Location>":         "10.1.1.1~:1: `<Location /admin>` is skipped",
		"<RequireNone>\n</RequireNone>\nRequire ip 10.1.1.1": "! :3: `Require ip 10.1.1.1` is an allow rule",
		"<RequireAll>\nRequire all granted\n</RequireAll>":   "! the file has no keys",
		deny + "Require all denied":                          "! :2: `Require all denied` denies everybody",
		deny + "Deny from env=bot":                           "! or put # before the line",
		deny + "iptables -A feed -s $ip -j DROP":             "! :2:",
		deny + "iptables -A feed -m set --match-set a src":   "! :2:",
		deny + "iptables -A feed ! -s 10.1.1.2 -j DROP":      "! :2:",
		deny + "iptables -A feed -d 10.1.1.2 -j DROP":        "! :2:",
		deny + "iptables -D feed -s 10.1.1.2 -j DROP":        "! :2:",
		deny + "iptables -A feed -s 10.1.1.2 -j RETURN":      "! :2:",
	})
	check(t, "user", map[string]string{"ann\nCOMMIT\nexit": "ann; COMMIT; exit"})
}

func TestPartialAddressesOfApache(t *testing.T) {
	for _, key := range []string{"ip", "caller"} {
		check(t, key, map[string]string{
			"Order allow,deny\nDeny from 198.51.100.\nAllow from all": "198.51.100.0/24",
			"Require not ip 198.51 # a hoster":                        "198.51.0.0/16",
			"deny from 10 172.20. 192.168.2 192.0.2.7":                "10.0.0.0/8; 172.20.0.0/16; 192.168.2.0/24; 192.0.2.7",
			"<RequireNone>\nRequire ip 198.51\n</RequireNone>":        "198.51.0.0/16",
		})
	}
	check(t, "ip", map[string]string{
		"Deny from 10.1.1.4 - 7": "10.1.1.4/30",
		"Deny from 10.1.1.0 24":  "! more than an address",
		"Deny from 10.1.1,7":     "! is not an IP address",
		"Deny from 10.256":       "! is not an IP address",
		"Deny from 010.1":        "! is not an IP address",
		"Require ip 10.1":        "! is an allow rule",
		"deny 10.1;":             "! is not an IP address",
		"ALL: 10.1":              "! is not an IP address",
		"10.1.1.1\n10.1.1.":      "! :2:",
	})
}

func TestRulesOfIptables(t *testing.T) {
	const warned = "192.0.2.7~:1: this rule, and any like it, denies only "
	const counted = "[3:180] -A INPUT -s 192.0.2.7/32 -j DROP\n"
	const saved = "*filter\n:INPUT ACCEPT [9:540]\n[0:0] -A INPUT -i lo -j ACCEPT\n" + counted + "COMMIT"
	cases := map[string]string{
		saved: "192.0.2.7",
		counted + "[0:0] -A INPUT -s 192.0.2.8/32 -j DROP":  "192.0.2.7; 192.0.2.8",
		"-A OUTPUT -s 192.0.2.7 -p tcp --dport 443 -j DROP": "! more than an address",
	}
	for options, want := range map[string]string{
		"-s 192.0.2.7 -c 3 180":                               "192.0.2.7",
		"-s 192.0.2.7 -p tcp":                                 "192.0.2.7",
		"-s 192.0.2.7 -p tcp --dport 443":                     warned + "port 443,",
		"-p TCP -m tcp --destination-port http -s 192.0.2.7":  warned + "port http,",
		"-s 192.0.2.7 -p tcp -m multiport --dports 22,80:90":  warned + "port 22,80:90,",
		"-i eth0 -s 192.0.2.7":                                warned + "the interface eth0,",
		"-s 192.0.2.7 -i eth+ -p udp --dport 443":             warned + "port 443 on the interface eth+,",
		"-s 10.1.1.1 -p tcp --dport 80":                       "10.1.1.1~",
		"-s 10.0.0.0/8 -i eth0":                               "! private or loopback",
		"-s 192.0.2.7,127.0.0.0/8 -i eth0":                    "! private or loopback",
		"-s fd00::/8 -i eth0":                                 "! private or loopback",
		"-s 0.0.0.0/0 -p tcp --dport 80":                      "! closes port 80 to everybody",
		"! -s 192.0.2.7 -p tcp --dport 443":                   "! more than an address",
		"-s ! 192.0.2.7":                                      "! more than an address",
		"-s 192.0.2.7 ! -i eth0":                              "! more than an address",
		"-s 192.0.2.7 -p tcp ! --dport 443":                   "! more than an address",
		"-s 192.0.2.7 -p tcp --sport 443":                     "! more than an address",
		"-s 192.0.2.7 -p icmp":                                "! more than an address",
		"-s 192.0.2.7 -p udp":                                 "! more than an address",
		"-s 192.0.2.7 -p tcp --dport 80 -m limit --limit 5/s": "! more than an address",
		"-s 192.0.2.7 -d 192.0.2.1 -p tcp --dport 80":         "! more than an address",
	} {
		cases["iptables -A INPUT "+options+" -j DROP"] = want
	}
	check(t, "ip", cases)

	many := strings.Repeat("-A INPUT -s 192.0.2.7 -p tcp --dport 443 -j DROP\n", 3)
	if have := outcome(many, "ip"); strings.Count(have, "port 443") != 1 {
		t.Errorf("have %q, want one warning", have)
	}
}

func TestAListWithManyProblemsIsNotReadToItsEnd(t *testing.T) {
	l, err := Read(strings.NewReader(strings.Repeat("10.1.1.1 scraper\n", 60_000)), "ip")
	if err != nil {
		t.Fatal(err)
	}
	const want = "The remaining 59900 lines were not checked. The list is also too long: it has 60000 lines"
	if l.Problems.Len() != maxProblems || !strings.HasPrefix(l.Hint(), want) {
		t.Errorf("have %d problems and the hint %q", l.Problems.Len(), l.Hint())
	}
}

func TestListsWithCounts(t *testing.T) {
	check(t, "ip", map[string]string{
		"# address, lists\n10.1.1.1\t8\n10.1.2.0\t3": "10.1.1.1; 10.1.2.0",
		"10.0.0.0 9\n10.1.1.1 2\n10.1.1.2 1":         "10.0.0.0; 10.1.1.1; 10.1.1.2",
		"10.1.1.1\n10.1.2.0 3":                       "! may not be a count",
		"10.0.0.0 8\n10.1.1.1 32":                    "! may not be a count",
		"10.1.1.1 24\n10.1.2.0 24":                   "! may not be a count",
		"10.1.1.1 1\n10.1.2.0 512":                   "! may not be a count",
	})
}

func TestListsInJSON(t *testing.T) {
	const row = `{"cidr":"10.1.0.0/16"}` + "\n"
	large := `{"nets":[` + strings.Repeat(`{"v4":"10.1.0.0/16"},`, 60_000) + `{"v6":"fd00::/8"}]}`
	check(t, "ip", map[string]string{
		row + `{"type":"metadata","size":1}`:   "10.1.0.0/16",
		row + `{"type":"asn","number":1}`:      "! :2: no field is named ip",
		`{"prefixes":[{"net":"10.1.0.0/16"}]}`: "! jq -r '.prefixes[]?.net | values' FILE",
		`[{"bad-hosts":["10.1.1.1"]}]`:         `! jq -r '.[]?."bad-hosts"[]? | values'`,
		`{"it's":["10.1.1.1"]}`:                "! jq -r '.PATH[].NAME'",
		`{"ip":"10.1.1.0","mask":24}`:          "! may belong to the address",
		`{"nets":[`:                            "! invalid JSON",
		large:                                  "! jq -r '.nets[]?.v4, .nets[]?.v6 | values'",
	})
	check(t, "user", map[string]string{`{"data":{"users":["a"]}}`: "! jq -r '.data.users[]? | values'"})
}

func TestListsOfNames(t *testing.T) {
	check(t, "user", map[string]string{
		"\ufeffUser\r\nann\r\n\"Lee, \"\"Bo\"\"\"\r\n": `ann; Lee, "Bo"`,
		"a;;\n;;\n\"b,\",\n":                           "a; b,",
		"a\rYWI=":                                      "a; YWI=",
		"- a\n- `b_1`":                                 "a; b_1",
		"     31 a\n      2 17":                        "a; 17",
		`["a", 17]`:                                    "a; 17",
		"a\nuser\n10.1.1.1":                            "a; user; 10.1.1.1",
		"=\"NA\"\n\"7 Eleven\"":                        "NA; 7 Eleven",
		"a\nann lee":                                   "a; ann lee~:2: `ann lee` is read as one value",
		"| User |\n|---|\n| **a** |":                   "a",
		"Fraud\nuser;why\na;card":                      "a~:1: `Fraud` is above the header",
		"a\n- b":                                       "! :2: `- b` begins with a bullet",
		"31 a\n2 b":                                    "! :1: `31 a` begins with a bullet or a number",
		"user=a":                                       "! :1: the line starts with user=",
		"user: a":                                      "! :1: the line starts with user:",
		"a\nb;fraud":                                   "! :2: the line has several columns",
		"a (fraud)":                                    "! several columns",
		`"a","b"`:                                      "! several columns",
		"a\n'b',":                                      "! :2: `'b'` looks like part of a list",
		"E-Mail\na@shop.test":                          "! :1: `E-Mail` looks like a heading",
		"a\nb\ndeny 10.1.1.1;":                         "! :3: `deny 10.1.1.1` contains an IP address",
		"a\nJos\xe9":                                   "! :2: the line is not valid UTF-8",
		"ann\u200b":                                    "! U+200B",
		"a\nNone\n4.1E+12":                             "! :3: `4.1E+12` is a number",
		"NA  # fraud\nnone\t#old\nC# #":                "NA; none; C#",
		`"a # b" # "c"`:                                "a # b",
		"Store #12":                                    "! several columns or a comment",
		"user,note\nStore # 12,x":                      "Store # 12~:1: only the column",
		"user\n":                                       "! the file has no keys",
		"PK\x03\x04":                                   "! workbook",
		strings.Repeat("#", maxFileSize+1):             "! larger than 4 MiB",
	})
	check(t, "host", map[string]string{"10.1.1.1:8080": "10.1.1.1:8080"})
}

func TestListsOfPairs(t *testing.T) {
	check(t, "", map[string]string{
		"# fraud\n\nuser=a  # leaked key\n  team=red, user=b \n": "user=a; team=red user=b",
		"plan=free ip=10.1.1.1-2":                                "plan=free ip=10.1.1.1; plan=free ip=10.1.1.2",
		`user=="a;" version=2.1.*`:                               "user=a; version=2.1.*",
		"user=a\n10.1.1.1":                                       "! :2: expected key=value",
		`"user=a"`:                                               "! expected key=value",
		`user="a"`:                                               "! has quotes or a separator",
		"user=a,team=b":                                          "! has quotes or a separator",
		"ip=10.1.1":                                              "! is not an IP address",
		"user=":                                                  "! :1: the key cannot be blocked",
	})
}

func FuzzLists(f *testing.F) {
	for _, seed := range []string{"a=b c=d\n#\n", "ip,n\n10.1.1.1,2", "- deny 10.1.1.1-9; # x", `["::1", null]`} {
		f.Add(seed)
	}
	f.Add("Deny from 10.1. 7\n[1:2] -A INPUT -s 10.1.1.1 -i eth0 -p tcp --dport 80:90 -j DROP")
	f.Fuzz(func(t *testing.T, text string) {
		outcome(text, "")
		outcome(text, "user")
		l, err := Read(strings.NewReader(text), "ip")
		if err != nil || strings.Contains(text, "=") {
			return
		}
		for _, entries := range l.Keys {
			if _, ok := normal.ParseNetwork(entries[0].Value); !ok {
				t.Errorf("have %q", entries)
			}
		}
	})
}
