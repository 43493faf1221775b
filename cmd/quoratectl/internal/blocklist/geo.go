package blocklist

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/quorate/quorate/cmd/quoratectl/internal/sheet"
)

// nginx's geo module maps addresses to the value of a variable, which the server then tests:
//
//	geo $unwanted {
//		default        0;
//		203.0.113.0/24 1;
//	}

var (
	geoStart   = regexp.MustCompile(`^geo (?:\$\w+ )?\$\w+(?: ?\{)?$`)
	geoSetting = regexp.MustCompile(`^(?:\{|ranges ?;|proxy_recursive ?;|proxy \S+ ?;)$`)
	// geoEntry captures an address or `default`, and its value.
	geoEntry = regexp.MustCompile(`^(default|[\da-fA-F.:/-]+) ([^;]*?) ?;$`)
)

// isGeoFalse reports whether a value means that the address is not blocked.
func isGeoFalse(value string) bool {
	value = strings.ToLower(strings.Trim(value, `"'`))
	return slices.Contains([]string{"", "0", "no", "off", "false", "allow", "ok"}, value)
}

// unwrapGeo leaves only the blocked addresses of each geo block, on their lines.
func (l *List) unwrapGeo(lines []string) {
	isInside := false
	for i, line := range lines {
		if !isInside && !strings.Contains(line, "geo") {
			continue
		}
		code, _, _ := strings.Cut(sanitize(line), "#")
		directive := singleSpaced(code)
		entry := geoEntry.FindStringSubmatch(directive)
		switch {
		case geoStart.MatchString(directive):
			isInside = true
		case !isInside:
			continue
		case directive == "}":
			isInside = false
		case entry != nil:
			lines[i] = l.geoAddress(i+1, entry[1], entry[2])
			continue
		case !geoSetting.MatchString(directive):
			continue // it is reported like any invalid line
		}
		lines[i] = ""
	}
}

// geoAddress returns the address that an entry blocks, or "". An entry that admits clients is a problem, because
// skipping it would block them.
func (l *List) geoAddress(line int, address, value string) string {
	entry := sheet.Typed(address + " " + value + ";")
	switch {
	case address == "default" && !isGeoFalse(value):
		l.Problems.Add(line, fmt.Sprintf("%s marks all addresses, so the others may be allowed ones; "+
			"list only those to block, with `default 0;`", entry))
	case address == "default":
	case isGeoFalse(value):
		l.Problems.Add(line, fmt.Sprintf("%s is an exception, which a block cannot have; remove the line, "+
			"and split any network that contains it", entry))
	default:
		return address
	}
	return ""
}
