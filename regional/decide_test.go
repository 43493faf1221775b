package regional

import (
	"log/slog"
	"strings"
	"testing"
)

func TestAnEscapedSourceIsLoggedOnceAndWithoutItsValue(t *testing.T) {
	var lines log
	a := openPatiently(t, Config{Region: "here", Alone: true, Store: settlingStore(t), Logger: slog.New(slog.NewTextHandler(&lines, nil))})
	for range 2 {
		postJSON(t, a, "/v1/check?domain=ai&body=true&rate=header%3AX-Private", "")
	}
	if text := lines.String(); strings.Count(text, "domain=ai key=rate") != 1 || strings.Contains(text, "X-Private") {
		t.Errorf("have %s", text)
	}
}
