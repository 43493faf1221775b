package accesslog

import (
	"fmt"
	"strings"
	"testing"
)

func TestJSONArrays(t *testing.T) {
	const object = "{\n  \"time\": \"2027-05-19T08:15:30Z\",\n  \"method\": \"GET\",\n  \"path\": \"/a], b\"\n}"
	const two = "[\n" + object + ",\n" + object + "\n]\n"
	for _, c := range []struct {
		reason, text string
		requests     int
		problem      string
	}{
		{"indented", two, 2, ""},
		{"on one line", strings.ReplaceAll(two, "\n", ""), 2, ""},
		{"saved on Windows", "\ufeff" + strings.ReplaceAll(two, "\n", "\r\n"), 2, ""},
		{"several pages", two + "[]" + two, 4, ""},
		{"cut inside an element", two[:len(two)-10], 0,
			"element 2: cannot be read as an access log: the JSON array is truncated"},
		{"cut after an element", "[" + object, 0, "truncated"},
		{"a missing comma", "[" + object + object + "]", 0, "element 2"},
		{"other JSON afterwards", two + object, 0, "other text follows"},
		{"inside an object", "{\n\"entries\": " + two + "}", 0, "jq -c"},
		{"indented objects", object + "\n" + object, 0, "jq -c"},
	} {
		_, all, err := readAll(t, c.text, fieldsFor(t, "path")...)
		if len(all) != c.requests || (err == nil) != (c.problem == "") || !strings.Contains(fmt.Sprint(err), c.problem) {
			t.Errorf("%s: have %d requests and %v, want %d and %q", c.reason, len(all), err, c.requests, c.problem)
		}
	}
}
