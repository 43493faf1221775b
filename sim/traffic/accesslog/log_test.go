package accesslog

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"
	"pgregory.net/rapid"

	"github.com/quorate/quorate/coordinator/quota"
)

// fieldsFor returns fields as --map has them: "key" or "key=field".
func fieldsFor(t testing.TB, mapped ...string) (all []Field) {
	t.Helper()
	for _, m := range mapped {
		key, from, _ := strings.Cut(m, "=")
		f, err := FieldFor(key, from)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, f)
	}
	return all
}

// readAll reads a log to its end.
func readAll(t testing.TB, text string, fields ...Field) (*Log, []Request, error) {
	t.Helper()
	l, err := New("test.log", strings.NewReader(text), "", fields)
	if err != nil {
		t.Fatal(err)
	}
	var all []Request
	for {
		r, err := l.Next()
		if errors.Is(err, io.EOF) {
			return l, all, nil
		}
		if err != nil {
			return l, all, err
		}
		all = append(all, r)
	}
}

// second is a line with a second and a path.
const second = `1.2.3.4 - - [15/Dec/2025:10:00:%02d +0000] "GET /%d HTTP/1.1" 200 0 "-" "-"` + "\n"

func TestValuesOfFields(t *testing.T) {
	const combined = `10.0.0.1 - ann [15/Dec/2025:10:00:00 +0100] "GET /a?b=c HTTP/1.1" 200 5 "-" "curl \"8\"" "203.0.113.1, 198.51.100.2" k1`
	const caddy = `{"ts":1765792800.5,"request":{"remote_ip":"10.0.0.1","client_ip":"203.0.113.1","method":"GET","uri":"/a?b","host":"x","headers":{"X-Api-Key":["k1","k2"]}},"status":200}`
	for _, tt := range []struct {
		reason, field, line, want string
	}{
		{"the address of the connection", "remote_address", combined, "10.0.0.1"},
		{"the address that a proxy has seen", "remote_address=http_x_forwarded_for", combined, "198.51.100.2"},
		{"a path without its query", "path", combined, "/a"},
		{"the method", "method", combined, "GET"},
		{"the name of basic authentication", "user", combined, "ann"},
		{"the same for another key", "customer=user", combined, "ann"},
		{"a path for another key", "page=path", combined, "/a"},
		{"a field with escaped quotes", "agent=http_user_agent", combined, `curl \"8\"`},
		{"a constant", `plan="free"`, combined, "free"},
		{"a field that is not there", "api_key", combined, ""},
		{"the client and not the proxy", "remote_address", caddy, "203.0.113.1"},
		{"a header with the name of the key", "api_key", caddy, "k1"},
		{"a header by its full name", "user=request.headers.X-Api-Key", caddy, "k1"},
		{"an address with a port", "remote_address", `{"start_time":"2025-12-15T10:00:00.000Z","method":"GET","downstream_remote_address":"[2001:db8::1]:443"}`, "2001:db8::1"},
		{"an address with many colons and no port", "remote_address", `{"time":1765792800,"method":"GET","remote_addr":"2001:db8::1"}`, "2001:db8::1"},
		{"a path in a whole URL", "path", `{"time":1765792800,"method":"GET","url":"https://x.example/a/b?c"}`, "/a/b"},
		{"a URL without path", "path", `{"time":1765792800,"method":"GET","url":"https://x.example"}`, "/"},
		{"the request line in JSON", "path", `{"time_iso8601":"2025-12-15T10:00:00+00:00","request":"GET /a?b HTTP/1.1","status":"200"}`, "/a"},
		{"a number", "tenant", `{"time":1765792800,"method":"GET","tenant":17}`, "17"},
		{"a name with a sign before it", "host", `{"@timestamp":"2025-12-15T10:00:00Z","method":"GET",":authority":"x"}`, "x"},
		{"CSV with only what is needed", "api_key", "date,api_key\n2025-12-15 10:00:00,k1", "k1"},
		{"CSV with quotes", "team", "time;method;team\n2025-12-15 10:00:00;GET;\"a;\"\"b\"\"\"", `a;"b"`},
	} {
		_, all, err := readAll(t, tt.line, fieldsFor(t, tt.field)...)
		if err != nil || len(all) != 1 || all[0].Values[0] != tt.want {
			t.Errorf("%s: have %+v, %v, want %q", tt.reason, all, err, tt.want)
		}
	}
}

func TestFieldsThatNoLogCanHave(t *testing.T) {
	for _, from := range []string{`"`, `""`, `"free`} {
		if _, err := FieldFor("plan", from); !errors.Is(err, ErrField) {
			t.Errorf("%s: have %v, want %v", from, err, ErrField)
		}
	}
}

func TestTimes(t *testing.T) {
	const at = 1_765_792_800 * quota.Second
	for _, tt := range []struct {
		text  string
		want  quota.Micros
		whole bool
	}{
		{"2025-12-15T10:00:00Z", at, true},
		{"2025-12-15T10:00:00.000Z", at, false},
		{"2025-12-15T11:00:00.25+01:00", at + quota.Second/4, false},
		{"2025-12-15T11:00:00.250+0100", at + quota.Second/4, false},
		{"15/Dec/2025:05:00:00 -0500", at, true},
		{"2025-12-15 10:00:00", at, true},
		{"2025/12/15 10:00:00", at, true},
		{"Dec 15, 2025 @ 10:00:00.250", at + quota.Second/4, false},
		{"15/Dec/2025:10:00:00.250", at + quota.Second/4, false},
		{"2025-12-15 10:00:00,250", at + quota.Second/4, false},
		{"2025-12-15 10:00:00 +0000 UTC", at, true},
		{"Mon, 15 Dec 2025 10:00:00 GMT", at, true},
		{"12/15/25, 10:00:00\u202fam", at, true},
		{"15.12.25 11:00:00+01", at, true},
		{"20251215100000", at, true},
		{"20251215T100000Z", at, true},
		{"1765792800", at, true},
		{"1765792800.500", at + quota.Second/2, false},
		{"1765792800500", at + quota.Second/2, false},
		{"1765792800500000", at + quota.Second/2, false},
		{"1765792800500000000", at + quota.Second/2, false},
	} {
		var c clock
		have, grain, err := c.read(tt.text)
		whole := grain == quota.Second
		if have != tt.want || whole != tt.whole || err != nil {
			t.Errorf("%s: have %d, %v, %v, want %d, %v", tt.text, have, whole, err, tt.want, tt.whole)
		}
	}
	for _, text := range []string{"", "now", "-5", "NaN", "10:00"} {
		var c clock
		if at, _, err := c.read(text); !errors.Is(err, errTime) {
			t.Errorf("%q: have %d, %v", text, at, err)
		}
	}
}

func TestCompressedLogs(t *testing.T) {
	line := fmt.Sprintf(second, 0, 1)
	var zipped, zstandard bytes.Buffer
	z := gzip.NewWriter(&zipped)
	_, _ = io.WriteString(z, line)
	_ = z.Close()
	s, err := zstd.NewWriter(&zstandard)
	if err != nil {
		t.Fatal(err)
	}
	_, _ = io.WriteString(s, line)
	_ = s.Close()
	for name, text := range map[string]string{"plain": line, "gzip": zipped.String(), "two parts": zipped.String() + zipped.String(), "zstd": zstandard.String()} {
		if _, all, err := readAll(t, text); err != nil || len(all) == 0 {
			t.Errorf("%s: have %d requests, %v", name, len(all), err)
		}
	}
	if _, _, err := readAll(t, zipped.String()[:zipped.Len()-10]); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("half a file: have %v", err)
	}
}

func TestUnreadableLines(t *testing.T) {
	good := fmt.Sprintf(second, 0, 1)
	for _, tt := range []struct {
		reason, text                string
		requests, unreadable, other int
		want                        string // in a problem, or in the error if there are no requests
	}{
		{"cut off at the beginning", "00 +0000] GET\n" + good + good, 2, 1, 0, "test.log, line 1: unknown format"},
		{"cut off at the end", good + good + `1.2.3.4 - - [15/Dec/2025:10:00:00 +0000] "GET`, 2, 1, 0, "line 3: it ends in the middle of a field"},
		{"a wrong time", good + good + strings.Replace(good, "Dec", "Foo", 1), 2, 1, 0, `line 3: its time cannot be read: "15/Foo`},
		{"a time from another year", good + strings.Repeat(strings.Replace(good, "2025", "2026", 1), 2), 3, 0, 0, ""},
		{"broken JSON", `{"ts":1765792800,"method":"GET"}` + "\n{\"ts\":\n", 1, 1, 0, "line 2: it is not valid JSON"},
		{"another message of the server", `{"ts":1765792800,"msg":"started"}` + "\n" + `{"ts":1765792800,"method":"GET"}`, 1, 0, 1, ""},
		{"empty lines", "\n\n" + good + "\r\n", 1, 0, 0, ""},
		{"no log", "hello\nworld\n", 0, 2, 0, "cannot be read as an access log: 2 of the first 2 lines"},
		{"a very long line", good + good + strings.Repeat("x", 3*maxLine) + "\n" + good, 3, 1, 0, "line 3: it is longer than 1 MiB"},
		{"no line", "", 0, 0, 0, ""},
	} {
		l, all, err := readAll(t, tt.text)
		problems := strings.Join(l.Problems, "\n")
		if tt.requests == 0 && err != nil {
			problems = err.Error()
		}
		if len(all) != tt.requests || l.Unreadable != tt.unreadable || l.Other != tt.other || !strings.Contains(problems, tt.want) {
			t.Errorf("%s: have %d requests, %d unreadable and %d other lines, %s; want %d, %d, %d, %s",
				tt.reason, len(all), l.Unreadable, l.Other, problems, tt.requests, tt.unreadable, tt.other, tt.want)
		}
	}
}

func TestRequestsOfASecondAreSpread(t *testing.T) {
	_, all, err := readAll(t, fmt.Sprintf(second+second+second+second+second, 1, 1, 0, 2, 1, 3, 1, 4, 1, 5), fieldsFor(t, "path")...)
	if err != nil {
		t.Fatal(err)
	}
	have := ""
	for _, r := range all {
		have += fmt.Sprintf("%s at %.2f; ", r.Values[0], float64(r.At%(60*quota.Second))/float64(quota.Second))
	}
	if want := "/2 at 0.00; /1 at 1.00; /3 at 1.25; /4 at 1.50; /5 at 1.75; "; have != want {
		t.Errorf("have %s, want %s", have, want)
	}
}

// Requests come out in the order of time, and keep their time if they are not late.
func TestRequestsAreSorted(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var o order
		newest, late, in, out := quota.Micros(0), 0, 0, 0
		last := quota.Micros(0)
		take := func() {
			r := o.next()
			out++
			if r.At < last {
				t.Fatalf("%d comes after %d", r.At, last)
			}
			last = r.At
		}
		for _, step := range rapid.SliceOf(rapid.IntRange(-40, 20)).Draw(t, "steps") {
			r := Request{At: max(1, newest+quota.Micros(step)*quota.Second), grain: quota.Micros(rapid.IntRange(0, 1).Draw(t, "grain")) * quota.Second}
			if step < -30 {
				late++
			}
			newest = max(newest, r.At)
			o.add(r)
			for in++; o.ready(); {
				take()
			}
		}
		for !o.empty() {
			take()
		}
		if in != out || o.late > late {
			t.Fatalf("%d requests in, %d out; %d are late, want at most %d", in, out, o.late, late)
		}
	})
}

// Whatever is in a log, reading it ends, times do not decrease, and each line is counted once. The
// first argument chooses the format.
func FuzzLog(f *testing.F) {
	formats := []string{"nginx.log", "envoy.json", "envoy.log", "istio.log", "caddy.json", "gateway.csv"}
	first := make([]string, len(formats))
	for i, name := range formats {
		text, err := os.ReadFile("../testdata/" + name)
		if err != nil {
			f.Fatal(err)
		}
		lines := strings.SplitAfterN(string(text), "\n", 4)
		first[i] = lines[0] + lines[1]
		f.Add(uint8(i), lines[2])
	}
	f.Add(uint8(0), `1 - - [15/Dec/2025:10:00:00 +0000] "\"`)
	f.Add(uint8(1), `{"start_time":{},"method":[[]],"":{"":0}}`)
	f.Add(uint8(5), `9e99,"a""`)
	fields := fieldsFor(f, "remote_address", "path", "user=request.headers.X-User", "api_key")
	f.Fuzz(func(t *testing.T, format uint8, text string) {
		l, all, err := readAll(t, first[int(format)%len(first)]+text, fields...)
		if err != nil {
			return
		}
		if len(all)+l.Unreadable+l.Other != l.Lines {
			t.Errorf("%d requests, %d unreadable and %d other lines of %d", len(all), l.Unreadable, l.Other, l.Lines)
		}
		for i := range all {
			if i > 0 && all[i].At < all[i-1].At || len(all[i].Values) != len(fields) {
				t.Errorf("request %d: %+v", i, all[i])
			}
		}
	})
}
