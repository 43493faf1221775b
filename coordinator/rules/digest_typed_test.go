package rules

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"testing"
)

func TestWhatAnOperatorMayWriteAfterTheMark(t *testing.T) {
	whole := fmt.Sprintf("%x", sha256.Sum256([]byte("sk-1")))
	short := Digest("sk-1")
	set := mustAccept(t, apiDocument(`{key: token, hash_value: true}, {key: user}`))
	const never, ifHashed, always = "never", "if hashed", "always"
	for _, c := range []struct{ typed, want, refused string }{
		{"=" + whole, "=" + short, never},
		{"=" + strings.ToUpper(whole), "=" + short, never},
		{"=" + strings.ToUpper(short), "=" + short, never},
		{"sk-*=" + whole, "sk-*=" + short, never},
		{whole, whole, never},
		{"a=" + whole, "a=" + whole, never},
		{"c2stMQ==", "c2stMQ==", never},
		{"=" + whole[:31], "=" + whole[:31], always},
		{"=" + whole[:40], "=" + whole[:40], always},
		{"=" + whole + "00", "=" + whole + "00", always},
		{"=g" + short[1:], "=g" + short[1:], always},
		{"=sha256:" + whole, "=sha256:" + whole, always},
		{"=533f…", "=533f…", always},
		{"=", "=", always},
		{"==" + short, "==" + short, ifHashed},
		{"=1+1", "=1+1", ifHashed},
		{"sk-*=" + whole[:40], "sk-*=" + whole[:40], ifHashed},
	} {
		if have := ShortDigest(c.typed); have != c.want {
			t.Errorf("%s: have %s, want %s", c.typed, have, c.want)
		}
		if err := set.CheckDigest("api", Entry{"token", c.typed}); (err == nil) != (c.refused == never) {
			t.Errorf("%s under a hashed key: have %v", c.typed, err)
		}
		if err := CheckDigest(Entry{"user", c.typed}); (err != nil) != (c.refused == always) {
			t.Errorf("%s under any key: have %v", c.typed, err)
		}
		if err := set.CheckDigest("api", Entry{"user", c.typed}); err != nil {
			t.Errorf("%s cannot name what is stored in plain text: %v", c.typed, err)
		}
	}
}
