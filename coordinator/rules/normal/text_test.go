package normal

import (
	"encoding/json"
	"testing"
)

func TestBytesThatAreNotUTF8StayDistinct(t *testing.T) {
	for sent, want := range map[string]string{
		"Müller 100% \uFFFD": "Müller 100% \uFFFD", "M\xfcller": "M%FCller", "M\xf6ller": "M%F6ller",
		"\xff\xfe": "%FF%FE", "/caf%C3%A9/\xc3": "/caf%C3%A9/%C3",
	} {
		if have := Text(sent); have != want {
			t.Errorf("%q: have %q, want %q", sent, have, want)
		}
	}
}

func TestTextInJSON(t *testing.T) {
	for sent, want := range map[string]string{
		`\ud83d\ude00`: "😀", `\uD800`: Text("\xed\xa0\x80"), `\ude00\ud83d.`: "%ED%B8%80%ED%A0%BD.",
		`\\ud83d \"\u00e4\n`: "\\ud83d \"ä\n", "M\xfcller": "M%FCller",
	} {
		have := ""
		if err := json.Unmarshal(JSON([]byte(`"`+sent+`"`)), &have); err != nil || have != want {
			t.Errorf("%s: have %q, %v, want %q", sent, have, err, want)
		}
	}
}
