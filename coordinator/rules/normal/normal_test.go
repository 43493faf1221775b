package normal

import "testing"

func TestOf(t *testing.T) {
	for _, c := range []struct {
		form        Form
		value, want string
	}{
		{Path, "/help/", "/help"},
		{Path, "//a/./b/../c?d=/e#f", "/a/c"},
		{Path, "/men%C3%BC", "/menü"},
		{Path, "https://x.test:8443", "/"},
		{Path, "/100%", "/100%"},
		{Host, "WWW.Books.test.:8443", "www.books.test"},
		{Host, "[2001:DB8::1]:443", "2001:db8::1"},
		{Host, "2001:db8::1", "2001:db8::1"},
		{Host, "", ""},
		{Address, "192.0.2.9:4711", "192.0.2.9"},
		{Address, "::ffff:192.0.2.9", "192.0.2.9"},
		{Address, "64:ff9b::c000:209", "192.0.2.9"},
		{Address, "64:ff9b:1::c000:209", "64:ff9b:1::c000:209"},
		{Address, "[2001:DB8:0:7:1::9%eth0]:80", "2001:db8:0:7::/64"},
		{Address, "2001:0DB8:0:700::1/56", "2001:db8:0:700::/56"},
		{Address, "unknown", "unknown"},
		{0, "/As/Written/", "/As/Written/"},
	} {
		if have := c.form.Of(c.value, IPv6Bits); have != c.want {
			t.Errorf("%q: want %q, have %q", c.value, c.want, have)
		}
	}
	if have := Address.Of("2001:db8:0:7ff::9", 56) + " " + Address.Of("2001:db8::9", 128); have != "2001:db8:0:700::/56 2001:db8::9" {
		t.Errorf("other lengths: have %s", have)
	}
}

func TestGuess(t *testing.T) {
	for _, c := range []struct {
		key, value string
		want       Form
	}{
		{"route", "/a/", Path},
		{"client", "2001:db8::1", Address},
		{"client", "192.0.2.0/24", Address},
		{"host", "Books.Test", Host},
		{"host", "[2001:db8::1]:443", Host},
		{"tenant", "WWW.books.org", Host},
		{"tenant", "books.org:443", Host},
		{"user", "Ann.Lee", 0},
		{"user", "Ann@mail.books.org", 0},
		{"site", "Berlin", 0},
	} {
		if have := Guess(c.key, c.value); have != c.want {
			t.Errorf("%s=%s: want %d, have %d", c.key, c.value, c.want, have)
		}
	}
}
