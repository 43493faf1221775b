package accesslog

import (
	"regexp"
	"strings"

	"github.com/tidwall/gjson"
)

// unwrapped is a line without what a container runtime has put around it.
type unwrapped struct {
	text    string
	stderr  bool
	partial bool // the next line has the rest
}

// unwrap reads the lines of Kubernetes (TIME stdout F TEXT) and of Docker ({"log":TEXT,"stream":…}). It returns
// others as they are: the formats find their own begin after any other prefix.
func unwrap(line string) unwrapped {
	if at, rest, _ := strings.Cut(line, " "); isTime(at) && (strings.HasPrefix(rest, "stdout ") || strings.HasPrefix(rest, "stderr ")) {
		stream, rest, _ := strings.Cut(rest, " ")
		if tag, text, _ := strings.Cut(rest, " "); tag == "F" || tag == "P" {
			return unwrapped{text, stream == "stderr", tag == "P"}
		}
	}
	if strings.HasPrefix(line, "{") && strings.Contains(line, `"log":`) {
		if f := gjson.GetMany(line, "log", "stream"); f[0].Type == gjson.String && f[1].Exists() {
			// Docker cuts lines at 16 KiB. Collectors that write the same fields drop the line feed.
			const cutAt = 16 << 10
			text := strings.TrimRight(f[0].Str, "\r\n")
			return unwrapped{text, f[1].Str == "stderr", len(text) == cutAt && text == f[0].Str}
		}
	}
	return unwrapped{text: line}
}

// message finds what servers say about themselves between the requests.
var message = regexp.MustCompile(`\[(\w+:)?(?i:debug|info|notice|warn|warning|error|crit|alert)\]|\blevel=|(\b|\dm)(DBG|INF|WRN|ERR|DEBUG|INFO|WARN|ERROR)\b|\t(info|warn|error)\t|docker-entrypoint|\.sh: |haproxy\[\d+\]: `)
