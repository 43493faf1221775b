package webgate

import (
	"maps"
	"net/http"
	"strconv"
	"strings"
)

// AddFields gives a response the fields of a decision, unless it has those of a tighter limit from another limiter.
func AddFields(response, fields http.Header) {
	denies := fields.Get("Retry-After") != ""
	if !denies && room(fields) >= room(response) {
		return
	}
	maps.DeleteFunc(response, func(name string, _ []string) bool { return isLimitField(name) })
	maps.Copy(response, fields)
}

// isLimitField takes a name in its canonical form.
func isLimitField(name string) bool {
	return name == "Ratelimit" || name == "Ratelimit-Policy" || strings.HasPrefix(name, "X-Ratelimit-")
}

// What room returns in place of a number of requests.
const (
	unknown = 1<<62 + iota
	noLimit
	noFields
)

// room returns how many requests some fields say are left.
func room(h http.Header) int64 {
	has := false
	for name := range h {
		has = has || isLimitField(name)
	}
	switch {
	case !has:
		return noFields
	case h.Get("X-Ratelimit-Limit") == "" && h.Get("Ratelimit-Policy") == "":
		return noLimit
	}
	numbers := []string{h.Get("X-Ratelimit-Remaining")}
	for _, rest := range strings.Split(h.Get("Ratelimit"), ";r=")[1:] {
		numbers = append(numbers, rest[:strings.IndexAny(rest+";", ";,")])
	}
	least := int64(unknown)
	for _, text := range numbers {
		if n, err := strconv.ParseInt(text, 10, 64); err == nil {
			least = min(least, n)
		}
	}
	return least
}
