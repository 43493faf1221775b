package redisurl

import (
	"fmt"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestURLs(t *testing.T) {
	for _, tc := range []struct {
		text string
		want Address
		err  string
	}{
		{"redis://localhost", Address{Network: "tcp", Hosts: []string{"localhost:6379"}}, ""},
		{
			"redis://u:p%40w@[::1]:1/2",
			Address{Network: "tcp", Hosts: []string{"[::1]:1"}, DB: 2, Username: "u", Password: "p@w"}, "",
		},
		{"rediss://h:7", Address{Network: "tcp", Hosts: []string{"h:7"}, TLS: true}, ""},
		{"unix:///run/redis.sock?db=3", Address{Network: "unix", Hosts: []string{"/run/redis.sock"}, DB: 3}, ""},
		{"redis+sentinel://a,b:1/region", Address{Kind: Sentinel, Hosts: []string{"a:26379", "b:1"}, Primary: "region"}, ""},
		{
			"rediss+sentinel://u:p%2Fw@a/my%20name/4",
			Address{
				Kind: Sentinel, Hosts: []string{"a:26379"}, Primary: "my name", DB: 4,
				Username: "u", Password: "p/w", TLS: true,
			}, "",
		},
		{
			"redis+cluster://:pw@a, b:1,[::1],10.0.0.1:2/",
			Address{Kind: Cluster, Hosts: []string{"a:6379", "b:1", "[::1]:6379", "10.0.0.1:2"}, Password: "pw"}, "",
		},
		{"rediss+cluster://a/0", Address{Kind: Cluster, Hosts: []string{"a:6379"}, TLS: true}, ""},
		{"unix:///run/redis@1.sock", Address{Network: "unix", Hosts: []string{"/run/redis@1.sock"}}, ""},
		{"redis://:/s3cret@h", Address{}, "%2F"},
		{"redis://ann:12?s3cret@h", Address{}, "%3F"},
		{"redis+cluster://a,:s3cret", Address{}, "position 2"},
		{"", Address{}, "unknown scheme"},
		{"localhost:6379", Address{}, "add redis:// before it"},
		{"s3cret@localhost", Address{}, "add redis:// before it"},
		{"/run/redis.sock", Address{}, "add unix:// before the path"},
		{"http://s3cret@localhost", Address{}, "unknown scheme"},
		{"redis+mirror://h", Address{}, "unknown scheme"},
		{"unix+cluster://h", Address{}, "unknown scheme"},
		{"redis://:s3cret@h:port", Address{}, "port"},
		{"redis://:s3c%ret@h", Address{}, "%25"},
		{"redis://h/zero", Address{}, "database number"},
		{"redis://h?wrong=1", Address{}, "wrong"},
		{"unix://", Address{}, "unix socket path"},
		{"redis+sentinel://a,b", Address{}, "/NAME"},
		{"redis+sentinel://a/name/x", Address{}, "not a number"},
		{"redis+sentinel://a:x/name", Address{}, "HOST:PORT"},
		{"redis+sentinel://a:70000/name", Address{}, "HOST:PORT"},
		{"redis+sentinel:///name", Address{}, "HOST:PORT"},
		{"redis+cluster://a,,b", Address{}, "HOST:PORT"},
		{"redis+cluster://a/1", Address{}, "no databases"},
		{"redis+cluster://a?x=1", Address{}, "option: x"},
		{"redis+cluster://:a?s3c@h", Address{}, "%3F"},
		{"redis+cluster://a?db=1", Address{}, "has none"},
		{"redis+cluster://a?sharded=true", Address{}, "single address"},
		{"redis://h?sharded=perhaps", Address{}, "true or false"},
		{"redis://h?skip_verify=true", Address{}, "skip_verify"},
		{"redis://h?sharded=true", Address{Network: "tcp", Hosts: []string{"h:6379"}, Options: Options{Sharded: true}}, ""},
		{"redis+cluster://:s3c%ret@a", Address{}, "%25"},
	} {
		have, err := Parse(tc.text)
		if (err == nil) != (tc.err == "") || err != nil && !strings.Contains(err.Error(), tc.err) {
			t.Errorf("%q: have error %v, want %q", tc.text, err, tc.err)
		}
		have.Client = nil // see TestOptionsOfAURL in redisbucket
		if err == nil && !reflect.DeepEqual(have, tc.want) {
			t.Errorf("%q:\nhave %+v\nwant %+v", tc.text, have, tc.want)
		}
		if err != nil && strings.Contains(err.Error(), "s3c") {
			t.Errorf("%q: the error shows the password: %v", tc.text, err)
		}
	}
}

func FuzzParseURL(f *testing.F) {
	for _, s := range []string{
		"redis://u:p@h:1/2", "unix:///s", "redis+sentinel://u:p@a,b:1/n/2", "rediss+cluster://[::1]:1,b",
	} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, text string) {
		a, err := Parse(text)
		if err != nil {
			return
		}
		if len(a.Hosts) == 0 || a.DB < 0 || (a.Primary != "") != (a.Kind == Sentinel) {
			t.Errorf("%q: have %+v", text, a)
		}
		for _, h := range a.Hosts {
			if h == "" {
				t.Errorf("%q: an empty host in %q", text, a.Hosts)
			}
		}
	})
}

// A URL yields its password whole, or an error that has no part of it.
func TestNoPartOfAPasswordIsShown(t *testing.T) {
	forms := []string{
		"redis://:PASSWORD@h", "rediss://app:PASSWORD@h:1/2?pool_size=3", "redis://app:PASSWORD@h/x", "redis://PASSWORD@h:x",
		"unix://app:PASSWORD@/run/redis.sock", "redis+sentinel://app:PASSWORD@a,b/m/1", "rediss+sentinel://:PASSWORD@a/m",
		"redis+cluster://:PASSWORD@a,b", "rediss+cluster://app:PASSWORD@a:1?partitions=2", ":PASSWORD@h",
		"redis://h?password=PASSWORD", "redis+cluster://h?partitions=2&password=PASSWORD", "http://:PASSWORD@h",
	}
	marks := []string{"Zq", "7391"} // the second looks like a port or a database
	pieces := append(strings.Split(`/?#@:,%&=+;[] "\`, ""), "://", "Zq", "7391", "Zq", "7391")
	rapid.Check(t, func(t *rapid.T) {
		password := strings.Join(rapid.SliceOfN(rapid.SampledFrom(pieces), 1, 6).Draw(t, "password"), "")
		for _, form := range forms {
			a, err := Parse(strings.Replace(form, "PASSWORD", password, 1))
			shown := fmt.Sprint(a.Hosts, a.Primary, a.DB, a.Refused)
			if err != nil {
				shown = err.Error()
			}
			if slices.ContainsFunc(marks, func(mark string) bool { return strings.Contains(shown, mark) }) {
				t.Fatalf("%s shows %s", form, shown)
			}
		}
		for _, form := range []string{"redis://:%s@h", "unix://:%s@/s", "redis+sentinel://:%s@h/m", "redis+cluster://:%s@h"} {
			escaped := strings.ReplaceAll(url.QueryEscape(password), "+", "%20")
			if a, err := Parse(fmt.Sprintf(form, escaped)); err != nil || a.Password != password {
				t.Fatalf("%s: have the password %q, %v", form, a.Password, err)
			}
		}
	})
}
