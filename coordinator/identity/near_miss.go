package identity

import (
	"crypto/sha1"
	"crypto/x509"
	"fmt"
	"math/big"
	"path"
	"slices"
	"strings"
)

// spellings are the right and the wrong ways in which people name one certificate. Numbers are in hexadecimal.
type spellings struct {
	name        string // without the prefix /quorate/
	trustDomain string
	serial      string
	// otherNumbers get mistaken for the serial number.
	otherNumbers []string
}

func spellingsOf(c *x509.Certificate) spellings {
	fingerprint := sha1.Sum(c.Raw)
	s := spellings{
		name: c.Subject.CommonName, serial: c.SerialNumber.Text(16),
		otherNumbers: []string{
			c.SerialNumber.Text(10), hexNumber(fingerprint[:]), hexNumber(c.SubjectKeyId), hexNumber(c.AuthorityKeyId),
		},
	}
	if len(c.URIs) > 0 {
		s.name = shortName(c.URIs[0].Path)
		s.trustDomain = c.URIs[0].Host
	}
	return s
}

func hexNumber(b []byte) string { return new(big.Int).SetBytes(b).Text(16) }

func shortName(uriPath string) string {
	return strings.TrimPrefix(strings.TrimPrefix(uriPath, "/quorate/"), "/")
}

// nearMiss says which of the admitted certificates an entry was probably meant for, or returns "".
func nearMiss(entry revocation, admitted []spellings) (reason string, minor bool) {
	if entry.path == "" {
		return nearSerial(hexNumber([]byte(entry.serial)), admitted), false
	}
	const stillAdmitted = "does not match %.120s, which still has access"
	name := shortName(entry.path)
	for _, s := range admitted {
		switch {
		case name == s.name:
			return fmt.Sprintf(stillAdmitted, "the URI of "+s.name+" in the trust domain "+s.trustDomain), false
		case strings.EqualFold(name, s.name), lacksPart(name, s.name):
			return fmt.Sprintf(stillAdmitted, s.name), false
		case path.Base(name) == path.Base(s.name), isMistypedName(name, s.name):
			reason = fmt.Sprintf(stillAdmitted, s.name)
		}
	}
	return reason, true
}

func nearSerial(number string, admitted []spellings) string {
	const minDigits = 8 // shorter numbers are alike by chance
	for _, s := range admitted {
		isPart := strings.Contains(s.serial, number)
		isAlike := len(number) >= minDigits && (isPart || isTypo(difference(number, s.serial)))
		if isAlike || slices.Contains(s.otherNumbers, number) {
			return fmt.Sprintf("does not match %.120s, which has serial=%s and still has access",
				s.name, strings.ToUpper(s.serial))
		}
	}
	return ""
}

// lacksPart reports whether short is ROLE/NAME or ROLE/DOMAIN, where full is ROLE/DOMAIN/NAME.
func lacksPart(short, full string) bool {
	role, part, _ := strings.Cut(short, "/")
	fullRole, rest, _ := strings.Cut(full, "/")
	domain, name := path.Split(rest)
	return role == fullRole && (part == name || part == strings.TrimSuffix(domain, "/"))
}

// isMistypedName ignores numbering, as in us-1 and us-2.
func isMistypedName(a, b string) bool {
	a, b = difference(a, b)
	return isTypo(a, b) && strings.Trim(a+b, "0123456789") != ""
}

// difference removes the common prefix and suffix of two texts.
func difference(a, b string) (restOfA, restOfB string) {
	for a != "" && b != "" && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	for a != "" && b != "" && a[len(a)-1] == b[len(b)-1] {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	return a, b
}

// isTypo reports whether a difference is one wrong, missing or extra character, or two swapped ones.
func isTypo(a, b string) bool {
	if len(a) == 2 && len(b) == 2 {
		return a[0] == b[1] && a[1] == b[0]
	}
	return len(a) <= 1 && len(b) <= 1
}
