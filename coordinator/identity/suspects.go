package identity

import (
	"crypto/x509"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// Suspect is a valid line of a revocation list that looks like a mistake.
type Suspect struct {
	Line   int
	Reason string
	// Minor is set if the line may well be right, like operator/rob while operator/bob has access.
	Minor bool
}

// suspectCache holds a list's last result of Suspects, which compares every line with every certificate.
type suspectCache struct {
	mu       sync.Mutex
	isFilled bool
	known    []*x509.Certificate
	suspects []Suspect
}

// Suspects returns the lines that probably do not revoke what was meant, judged by their form, and by the certificates
// that are known to exist. An entry is not suspect if it matches one of those, or has the comment "verified".
func (r *Revocations) Suspects(known ...*x509.Certificate) []Suspect {
	list := r.current()
	cache := list.suspects
	if cache == nil {
		return nil
	}
	cache.mu.Lock()
	defer cache.mu.Unlock()
	if !cache.isFilled || !slices.Equal(cache.known, known) {
		cache.isFilled = true
		cache.known = slices.Clone(known)
		cache.suspects = list.findSuspects(known)
	}
	return slices.Clone(cache.suspects)
}

func (l revocationList) findSuspects(known []*x509.Certificate) (all []Suspect) {
	matched := map[revocation]bool{}
	var admitted []spellings
	for _, c := range known {
		matched[revocation{serial: string(c.SerialNumber.Bytes())}] = true
		for _, uri := range c.URIs {
			matched[revocation{path: uri.Path}] = true
			matched[revocation{trustDomain: uri.Host, path: uri.Path}] = true
		}
		if l.check(c) == nil {
			admitted = append(admitted, spellingsOf(c))
		}
	}
	for _, line := range l.lines {
		if entryInComment.MatchString(line.comment) {
			reason := fmt.Sprintf("the comment %.120q seems to end in an entry that needs its own line", line.comment)
			all = append(all, Suspect{Line: line.number, Reason: reason})
		}
		if line.text == "" || line.isVerified() || matched[line.entry] {
			continue
		}
		reason := line.malformation()
		minor := false
		if reason == "" {
			reason, minor = nearMiss(line.entry, admitted)
		}
		if reason != "" {
			all = append(all, Suspect{line.number, fmt.Sprintf("%.120q %s", line.text, reason), minor})
		}
	}
	if l.unterminated > 0 {
		all = append(all, Suspect{l.unterminated, "it has no line break, so an appended entry would be joined to it", true})
	}
	return all
}

// maxSerialBytes is the limit of RFC 5280, section 4.1.2.2.
const maxSerialBytes = 20

// anyRole matches the beginning of an identity.
const anyRole = `(coordinator|agent|operator|support|billing|reader|client)/`

var (
	// These two match what `echo ENTRY >>FILE` makes of a last line without a line break.
	joinedEntries  = regexp.MustCompile(`[a-zA-Z0-9]` + anyRole + `|[^/][0-9A-F]{38}$`)
	entryInComment = regexp.MustCompile(`[\w.)]"?((` + anyRole + `|serial=|spiffe://)[\w./-]+|[0-9A-F]{40})$`)

	decimalNumber = regexp.MustCompile(`(^|[=: ])[0-9]{30,}$`)
	// openssl prints serial numbers without colons, or in lower case.
	sha1Fingerprint = regexp.MustCompile(`^([0-9A-F]{2}:){19}[0-9A-F]{2}$`)
	fileName        = regexp.MustCompile(`\.(crt|key|pem)$`)
	verified        = regexp.MustCompile(`^verified\b`)
)

func (l listLine) isVerified() bool { return verified.MatchString(l.comment) }

// malformation says what is odd about the form of an entry, or returns "".
func (l listLine) malformation() string {
	switch {
	case decimalNumber.MatchString(l.text):
		return "looks decimal, but serial numbers are read as hexadecimal"
	case len(l.entry.serial) > maxSerialBytes:
		return "is too long for a serial number; it may be a fingerprint, or two joined lines"
	case sha1Fingerprint.MatchString(l.text):
		return "looks like a fingerprint, not a serial number"
	case joinedEntries.MatchString(l.entry.path):
		return "looks like two entries without a line break between them"
	case fileName.MatchString(l.text):
		return "looks like a file name, not an identity"
	}
	return ""
}

// checkJoined returns an error if an entry of the previous list has become the beginning of a malformed line.
func (l revocationList) checkJoined(previous revocationList) error {
	for _, line := range l.lines {
		if line.isVerified() || line.malformation() == "" {
			continue
		}
		for entry, text := range previous.entries {
			if !l.has(entry) && strings.HasPrefix(line.text, text) {
				return fmt.Errorf("line %d: %.120q lacks a line break after %s", line.number, line.text, text)
			}
		}
	}
	return nil
}
