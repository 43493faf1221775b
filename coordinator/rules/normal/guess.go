package normal

import (
	"regexp"
	"strings"
)

var (
	hostKey  = regexp.MustCompile(`(?i)host|authority|domain|site|server`)
	hostName = regexp.MustCompile(`^([A-Za-z0-9-]{1,63}\.)+[A-Za-z]{2,63}\.?(:[0-9]+)?$`)
	// plainlyHost has a port, or three labels of which the last is like com.
	plainlyHost = regexp.MustCompile(`:[0-9]+$|\..+\.[a-z]{2,7}\.?$`)
)

// Guess returns the form that a source would give a value which somebody has typed for a key, zero for none. Ann.Lee
// may be a user, who is not ann.lee. So it is a host only if the key says so.
func Guess(key, value string) Form {
	if strings.HasPrefix(value, "/") {
		return Path
	}
	if _, ok := ParseNetwork(value); ok && !strings.Contains(strings.ToLower(key), "host") {
		return Address
	}
	if !strings.ContainsAny(value, ".:") && !strings.EqualFold(key, "host") {
		return 0
	}
	if hostKey.MatchString(key) && !strings.ContainsAny(value, "/=@ ") ||
		hostName.MatchString(value) && plainlyHost.MatchString(value) {
		return Host
	}
	return 0
}
