package accesslog

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"
	"unicode/utf16"
)

// summary returns the requests of a log as text, and all that the log says about itself.
func summary(t *testing.T, text string) (requests, said string) {
	t.Helper()
	l, all, err := readAll(t, text, fieldsFor(t, "remote_address", "path", "host")...)
	var lines []string
	for _, r := range all {
		lines = append(lines, strings.TrimSpace(time.UnixMicro(int64(r.At)).UTC().Format("2006-01-02 15:04:05 ")+strings.Join(r.Values, " ")))
	}
	return strings.Join(lines, "; "), fmt.Sprint(l.Format(), "; ", l.Taken(), l.Doubts(), l.Problems, err)
}

func asUTF16(text string) string {
	var b []byte
	for _, c := range utf16.Encode([]rune("\ufeff" + text)) {
		b = append(b, byte(c), byte(c>>8))
	}
	return string(b)
}

func TestFormats(t *testing.T) {
	const (
		want     = "2027-05-19 08:15:30 192.0.2.44 /books"
		host     = want + " www.books.test"
		combined = `192.0.2.44 - - [19/May/2027:10:15:30 +0200] "GET /books?p=2 HTTP/2.0" 200 90 "-" "Wget {\"a\":1}"`
		envoy    = `[2027-05-19T08:15:30.021Z] "GET /books HTTP/2" 200 - `
		envoyEnd = `0 90 7 6 "192.0.2.44" "Wget" "r-9" "www.books.test" "10.1.0.3:80"`
		haproxy  = ` [19/May/2027:08:15:30.021] in~ pool/s2 0/0/1/5/6 200 90 - - ---- 3/3/0/0/0 0/0 `
		aws      = `2027-05-19T08:15:30.021000Z app/lb/1f 192.0.2.44:50112 10.1.0.3:80 0.001 0.006 0.000 200 200 40 90 "GET https://www.books.test/books?p=2 HTTP/2.0" "Wget" - -`
		edge     = "2027-05-19\t08:15:30\tFRA2-C1\t90\t192.0.2.44\tGET\td1.cloudfront.net\t/books\t200\t-\tWget\t-\t-\tHit\tr9\twww.books.test"
		object   = `{"ts":"2027-05-19T08:15:30Z","ip":"192.0.2.44","path":"/books"}`
	)
	for _, c := range []struct{ reason, text, want, said string }{
		{"a virtual host first", "www.books.test " + combined, host, "with a virtual host first"},
		{"a name with a space", strings.Replace(combined, "- -", "- Ann Lee", 1), want, "remote_address from remote_addr"},
		{"Traefik's text", combined + ` 17 "web@docker" "http://10.1.0.3:80" 6ms`, want, "[] []"},
		{
			"its banner", "\x1b[32mINF\x1b[0m up\nHelp us\nto improve\n" + combined, want,
			"[] [test.log, line 2: unknown format",
		},
		{"ingress-nginx", combined + ` 40 0.006 [shop-80] [] 10.1.0.3:80 90 0.006 200 r9`, want, "[] []"},
		{"behind a balancer", combined + ` "198.51.100.1"`, want, "add --map remote_address=http_x_forwarded_for"},
		{"Kubernetes", "2027-05-19T08:15:31.1Z stderr F starting\n2027-05-19T08:15:31.1Z stdout P " + combined[:30] + "\n2027-05-19T08:15:31.1Z stdout F " + combined[30:], want, "[] []"},
		{"Docker", fmt.Sprintf(`{"log":%q,"stream":"stdout","time":"2027-05-19T08:15:31Z"}`, combined+"\n"), want, "nginx"},
		{"compose", "web-1  | /docker-entrypoint.sh: ready\nweb-1  | 2027/05/19 08:00:00 [notice] 1#1: start\nweb-1  | " + combined, want, "[] []"},
		{"kubectl", "[pod/web-6d/nginx] 2027-05-19T08:15:31.123456789Z " + combined, want, "nginx;"},
		{"syslog", "May 19 08:15:31 gw.internal nginx: " + combined, want, "nginx;"},
		{"an array", "[" + object + "]", want, "JSON; time from ts"},
		{"a prefix before JSON", "web-1  | " + object, want, "JSON; time from ts, remote_address from ip, path from path"},
		{"Envoy with a last column more", envoy + envoyEnd + ` "pool"`, host, "Envoy; time from start_time, remote_address from x-forwarded-for"},
		{"Envoy's start", "[2027-05-19 08:00:00.000][1][info][main] plugins: a, time, b\nlisted, date\n" + envoy + envoyEnd, host, "[] []"},
		{"Envoy with quotes of a client", envoy + strings.Replace(envoyEnd, "Wget", `a "b" c"d`, 1), host, "Envoy;"},
		{"Envoy with many more", envoy + envoyEnd + ` a b c d e f g h i j`, host, "Envoy;"},
		{"Envoy with a number more", envoy + "12 " + envoyEnd, host, "Envoy;"},
		{"Envoy with its own columns", envoy + `"www.books.test" "192.0.2.44"`, "2027-05-19 08:15:30  /books", "with other columns"},
		{"an older Istio", envoy + `"-" "-" ` + envoyEnd + ` outbound|80||a 10.1.0.2:1 10.1.0.2:80 192.0.2.44:2 - -`, host, "from downstream_remote_address"},
		{"HAProxy", `May 19 08:15:31 gw haproxy[7]: Proxy in started.` + "\n" + `May 19 08:15:31 gw haproxy[7]: 192.0.2.44:50112` + haproxy + `{a b|c} {} "GET https://www.books.test/books HTTP/2.0"`, host, "HAProxy"},
		{"HAProxy with IPv6", `2001:db8::1:5011` + haproxy + `"GET /books HTTP/1.1" 0/0/0/0/0 -/TLSv1.3/x`, "2027-05-19 08:15:30 2001:db8::1 /books", "[] []"},
		{"an Application Load Balancer", "h2 " + aws, host, "remote_address from client:port"},
		{"a Classic Load Balancer", aws, host, "AWS"},
		{"CloudFront", "#Version: 1.0\n#Fields: " + strings.Join(cloudFrontColumns, " ") + "\n" + edge, host, "host from x-host-header"},
		{"CloudFront after grep", edge, host, "CloudFront"},
		{"CloudFront's JSON", `{"date":"2027-05-19","time":"08:15:30","c-ip":"192.0.2.44","cs(Host)":"www.books.test","cs-uri-stem":"/books","sc-status":"200"}`, host, "c-ip"},
		{"Traefik's JSON", `{"level":"info","msg":"up","time":"2027-05-19T08:00:00Z"}` + "\n" + `{"ClientHost":"192.0.2.44","DownstreamStatus":200,"RequestHost":"www.books.test","RequestPath":"/books?p=2","StartUTC":"2027-05-19T08:15:30.02Z","time":"2027-05-19T08:15:39Z"}`, host, "time from StartUTC"},
		{"Cloudflare", `{"ClientIP":"192.0.2.44","ClientRequestHost":"www.books.test","ClientRequestURI":"/books","EdgeResponseStatus":200,"EdgeStartTimestamp":1810714530021000000}`, host, "ClientIP"},
		{"a byte order mark and spaces", "\ufeffTime , Client IP , Path\r\n2027-05-19 08:15:30 , \"192.0.2.44\" , /books\r\n,,\r\n", want, "from Client IP"},
		{"a title, semicolons and dots", "sep=;\nRequests by date\n\nDate;Time;IP;Path;Note\n19.05.2027;8:15:30;192.0.2.44;/books;\"two\nlines, \"\"so\"\"\"", want, "[] []"},
		{"UTF-16 with tabs", asUTF16("time\tip\tpath\r\n5/19/2027 8:15:30 AM\t192.0.2.44\t/books\r\n"), want, "CSV"},
		{"old line ends", "time,ip,path\r19/05/27 08:15:30,192.0.2.44,/books\r", want, "CSV"},
		{"only spaces", "time ip path\n2027-05-19T08:15:30Z 192.0.2.44 /books", want, "CSV"},
		{"the days of a spreadsheet", "time;ip;path\n46526,34410;192.0.2.44;/books", want, "spreadsheet dates"},
		{"two exports, the newest first", "time,ip\n2027-05-19 09:00:00,::2\n\ufeffip,time\n::1,2027-05-19 08:00:00", "2027-05-19 08:00:00 ::1; 2027-05-19 09:00:00 ::2", "[] []"},
		{"no seconds", "time,ip\n2027-05-19 08:15,::1\n2027-05-19 08:15,::2", "2027-05-19 08:15:00 ::1; 2027-05-19 08:15:30 ::2", "bursts are lost"},
		{
			"no addresses", "time,ip\n2027-05-19 08:15:30,web", "2027-05-19 08:15:30 web",
			"Most values of ip are not IP addresses",
		},
		{"seconds from a start", "time,ip\n12.5,::1", "1970-01-01 00:00:12 ::1", "too small for Unix times"},

		{"a date with two meanings", "time,ip\n5/6/2027 08:15:30,::1", "", "line 2: its date is ambiguous"},
		{"only a date", "date,ip\n2027-05-19,::1", "", "no time of day"},
		{"a rounded time", "time,ip\n1.81071E+09,::1", "", "a spreadsheet has rounded it"},
		{"an unknown name of the time", "when,ip\n2027-05-19 08:15:30,::1", "", "--map time=FIELD: when, ip"},
		{"the same in JSON", `{"when":1810714530,"ip":"::1"}`, "", "its fields are when, ip"},
		{"a comma too many", "time,agent,ip\n2027-05-19 08:15:30,a, b,::1", "", "4 columns but the header has 3"},
	} {
		if have, said := summary(t, c.text); have != c.want || !strings.Contains(said, c.said) {
			t.Errorf("%s: have %q and %s; want %q and %s", c.reason, have, said, c.want, c.said)
		}
	}
}

func TestTheOrderOfADateCanBeGiven(t *testing.T) {
	for order, want := range map[DateOrder]time.Month{DayFirst: time.June, MonthFirst: time.May} {
		l, err := New("a.csv", strings.NewReader("time,ip\n5/6/2027 08:15:30,::1"), "", nil)
		if err != nil {
			t.Fatal(err)
		}
		l.DateOrder = order
		if r, err := l.Next(); err != nil || time.UnixMicro(int64(r.At)).UTC().Month() != want {
			t.Errorf("%s: have %v, %v", order, r, err)
		}
	}
}

// endless repeats a text for ever.
type endless string

func (e endless) Read(p []byte) (int, error) {
	n := copy(p, e)
	for ; 2*n <= len(p); n *= 2 {
		copy(p[n:], p[:n])
	}
	return n, nil
}

func TestWhatIsNoLogIsNotReadToItsEnd(t *testing.T) {
	for text, want := range map[endless]string{"x": "longer than 64 MiB", "some prose\n": "1000 of the first 1000 lines", "PK\x03\x04": "save the sheet as CSV"} {
		l, err := New("a.log", text, "", nil)
		if err == nil {
			_, err = l.Next()
		}
		if !errors.Is(err, ErrUnreadable) || errors.Is(err, io.EOF) || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: have %v, want %s", text, err, want)
		}
	}
}

func TestALongLogWithTheNewestLineFirstIsSorted(t *testing.T) {
	text := []byte("time,ip\n")
	for i := range 2 * minHeld {
		text = fmt.Appendf(text, "%d,::1\n", 1_810_714_530-i)
	}
	if l, all, err := readAll(t, string(text)); err != nil || l.Late > 0 || len(all) != 2*minHeld || all[0].At == all[1].At {
		t.Errorf("have %d requests, %d late ones, %v", len(all), l.Late, err)
	}
}

func BenchmarkCombined(b *testing.B) {
	text := strings.Repeat(`192.0.2.44 - - [19/May/2027:10:15:30 +0200] "GET /books?p=2 HTTP/2.0" 200 90 "-" "Mozilla/5.0 (X11; Linux x86_64)"`+"\n", 10_000)
	for b.Loop() {
		if _, all, err := readAll(b, text, fieldsFor(b, "remote_address", "path")...); err != nil || len(all) != 10_000 {
			b.Fatal(len(all), err)
		}
	}
}

func TestNamedFieldsAfterTheCombinedFormat(t *testing.T) {
	const common = `192.0.2.44 - - [19/May/2027:10:15:30 +0200] "GET /books HTTP/2.0" 200 90`
	const combined = common + ` "-" "Wget plan=pro"`
	for line, want := range map[string]string{
		combined + ` plan=free org=acme`:                           "free|acme|",
		combined + ` rt=0.1 org="Acme Inc", plan="free" user=ann`:  "free|Acme Inc|ann",
		combined + ` "198.51.100.1" "plan=free" org=- user=`:       "free||",
		combined + ` time=0.003 status=x request=y plan=a=b`:       "a=b||",
		combined + ` "org=forged; plan=pro" plan=free org="broken`: `free|"broken|`,
		common + ` plan=free org=acme`:                             "free|acme|",
	} {
		_, all, err := readAll(t, line, fieldsFor(t, "plan", "org", "user")...)
		if err != nil || len(all) != 1 || strings.Join(all[0].Values, "|") != want || all[0].Status != 200 {
			t.Errorf("%s: have %+v, %v; want %s", line, all, err, want)
		}
	}
}

func TestNamedFieldsAfterEachTextFormat(t *testing.T) {
	const (
		envoy   = `[2027-05-19T08:15:30.021Z] "GET /books HTTP/2" 200`
		columns = ` 0 90 7 6 "192.0.2.44" "user=forged" "r-9" "www.books.test" "10.1.0.3:80"`
		istio   = envoy + ` - via_upstream - "-"` + columns + ` outbound|80||a 10.1.0.2:1 10.1.0.2:80 192.0.2.44:2 -`
		haproxy = `192.0.2.44:50112 [19/May/2027:08:15:30.021] in pool/s2 0/0/1/5/6 200 90 - - ---- 3/3/0/0/0 0/0 `
	)
	for _, format := range []string{
		envoy + " -" + columns + " FIELDS",
		envoy + " - FIELDS" + columns,
		envoy + " FIELDS",
		istio + " default FIELDS",
		istio + " FIELDS",
		haproxy + `"GET /books HTTP/1.1" FIELDS`,
		haproxy + `{user=forged} "GET /books HTTP/1.1" 0/0/0/0/0 -/TLSv1.3/x FIELDS`,
	} {
		for fields, want := range map[string]string{
			`user=ann plan=free`:        "ann|free",
			`plan="Pro 2" "user=ann"`:   "ann|Pro 2",
			`user=- plan=free status=x`: "|free",
			`user="" plan="-"`:          "|",
		} {
			line := strings.Replace(format, "FIELDS", fields, 1)
			_, all, err := readAll(t, line, fieldsFor(t, "user", "plan")...)
			if err != nil || len(all) != 1 || strings.Join(all[0].Values, "|") != want || all[0].Status != 200 {
				t.Errorf("%s: have %+v, %v; want %s", line, all, err, want)
			}
		}
	}
	_, all, err := readAll(t, envoy+" -"+columns+" user=-", fieldsFor(t, "user=column_14")...)
	if err != nil || len(all) != 1 || all[0].Values[0] != "" {
		t.Errorf("user=- as a column: have %+v, %v; want no user", all, err)
	}
}
