package identity

import (
	"cmp"
	"crypto/sha256"
	"crypto/x509"
	"errors"
	"fmt"
	"maps"
	"math/big"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
)

// ErrRevoked means that a certificate or its identity is on the revocation list.
var ErrRevoked = errors.New("revoked")

// Revocations is a revocation list that can change while connections are open, so servers check it for each request.
// It is safe for concurrent use. A nil or zero Revocations revokes nothing.
type Revocations struct {
	list atomic.Pointer[revocationList]

	mu sync.Mutex // serializes changes
	// authorities is a pointer, so that the type stays comparable.
	authorities *[]*x509.Certificate
}

// revocationList is immutable once it is stored.
type revocationList struct {
	// entries has the text of each entry in effect.
	entries map[revocation]string
	problem string
	// lines are the valid lines of the last text. unterminated is the number of a last line without a line break, or 0.
	lines        []listLine
	unterminated int

	// store derives these from the entries.
	digest   string
	issuers  *revokedIssuers
	suspects *suspectCache
}

func (l revocationList) has(entry revocation) bool { return l.entries[entry] != "" }

// listLine is a line of a list. If it has only a comment, text is empty.
type listLine struct {
	number        int
	text, comment string
	entry         revocation
}

// revocation is one entry: a serial number as big-endian bytes, or the path of a SPIFFE ID. An empty trustDomain
// matches all.
type revocation struct{ serial, trustDomain, path string }

func (e revocation) String() string {
	switch {
	case e.path == "":
		return fmt.Sprintf("serial=%X", cmp.Or(e.serial, "\x00"))
	case e.trustDomain != "":
		return "spiffe://" + e.trustDomain + e.path
	}
	return shortName(e.path)
}

func (r *Revocations) current() revocationList {
	if r != nil {
		if list := r.list.Load(); list != nil {
			return *list
		}
	}
	return revocationList{}
}

// Load replaces the list by a text with one entry on each line: an identity like operator/ann, a SPIFFE ID, or a serial
// number in hexadecimal. A # begins a comment. Calls of Load must not overlap.
//
// If read fails or a line is invalid, Load returns why. Then all earlier entries stay and the valid lines are added, so
// that a mistake neither restores access nor delays a revocation.
func (r *Revocations) Load(read func() (string, error)) error {
	text, unreadable := read()
	next, invalid := parseList(text)
	r.mu.Lock()
	defer r.mu.Unlock()
	problem := cmp.Or(unreadable, invalid, next.checkJoined(r.current()))
	if problem != nil {
		maps.Copy(next.entries, r.current().entries)
		next.problem = problem.Error()
	}
	r.store(next)
	return problem
}

// store puts a list into effect. The caller holds mu.
func (r *Revocations) store(list revocationList) {
	list.digest = digestOf(list.entries)
	list.issuers = findRevokedIssuers(list, r.knownAuthorities())
	list.suspects = new(suspectCache)
	r.list.Store(&list)
}

// parseList returns the valid lines of a text, and the error of the first invalid one.
func parseList(text string) (list revocationList, problem error) {
	list.entries = map[revocation]string{}
	text = strings.NewReplacer("\r\n", "\n", "\r", "\n", "\uFEFF", "").Replace(text)
	lines := strings.Split(text, "\n")
	if strings.TrimSpace(lines[len(lines)-1]) != "" {
		list.unterminated = len(lines)
	}
	for i, whole := range lines {
		before, comment, _ := strings.Cut(whole, "#")
		line := listLine{number: i + 1, text: strings.TrimSpace(before), comment: strings.TrimSpace(comment)}
		if line.text != "" {
			entry, err := parseRevocation(line.text)
			if err != nil {
				problem = cmp.Or(problem, fmt.Errorf("line %d: %w", line.number, err))
				continue
			}
			line.entry = entry
			list.entries[entry] = line.text
		}
		list.lines = append(list.lines, line)
	}
	return list, problem
}

var (
	spiffeID     = regexp.MustCompile(`^spiffe://([a-z0-9._-]+)((?:/[a-zA-Z0-9._-]+)+)$`)
	serialNumber = regexp.MustCompile(`(?i)^(serial[=: ]+)?(0x)?([0-9a-f][0-9a-f:]*)$`)
	// A bare word like "ada" is more likely a name without its role, and a long row of digits a decimal number.
	// Read as hexadecimal, either would silently revoke nobody.
	doubtfulSerial = regexp.MustCompile(`^([a-zA-Z]+|[0-9]{30,})$`)
)

func parseRevocation(line string) (revocation, error) {
	if m := spiffeID.FindStringSubmatch(line); m != nil {
		return revocation{trustDomain: m[1], path: m[2]}, nil
	}
	if id, err := Parse("any", line); err == nil {
		return revocation{path: id.URI().Path}, nil
	}
	if m := serialNumber.FindStringSubmatch(line); m != nil && !doubtfulSerial.MatchString(line) {
		serial, _ := new(big.Int).SetString(strings.ReplaceAll(m[3], ":", ""), 16) // the pattern admits only digits
		return revocation{serial: string(serial.Bytes())}, nil
	}
	return revocation{}, fmt.Errorf("%.80q is not a valid entry; use one identity like operator/ann, "+
		"or one hexadecimal serial number like serial=4F1C9A", line)
}

// Check returns ErrRevoked if one of the certificates is revoked, or a CA from AddAuthority that has issued one. They
// need no quorate identity.
func (r *Revocations) Check(chain ...*x509.Certificate) error {
	list := r.current()
	if len(list.entries) == 0 {
		return nil
	}
	for _, c := range chain {
		if err := list.check(c); err != nil {
			return err
		}
	}
	return nil
}

func (l revocationList) check(c *x509.Certificate) error {
	return cmp.Or(l.checkListed(c), l.issuers.check(c))
}

func (l revocationList) checkListed(c *x509.Certificate) error {
	for _, uri := range c.URIs {
		if err := l.checkURI(uri.Host, uri.Path); err != nil {
			return err
		}
	}
	if l.has(revocation{serial: string(c.SerialNumber.Bytes())}) {
		return fmt.Errorf("the certificate %q with serial=%X is %w", c.Subject.CommonName, c.SerialNumber, ErrRevoked)
	}
	return nil
}

// CheckID returns ErrRevoked if an identity is revoked.
func (r *Revocations) CheckID(id ID) error { return r.current().checkURI(id.Domain, id.URI().Path) }

func (l revocationList) checkURI(trustDomain, path string) error {
	isListed := l.has(revocation{path: path}) || l.has(revocation{trustDomain: trustDomain, path: path})
	if isListed && path != "" {
		return fmt.Errorf("the identity %s is %w", strings.TrimPrefix(path, "/quorate/"), ErrRevoked)
	}
	return nil
}

// Entries returns the entries in effect, sorted, and in a normal form that Load reads.
func (r *Revocations) Entries() (all []string) {
	for e := range r.current().entries {
		all = append(all, e.String())
	}
	slices.Sort(all)
	return all
}

// Status describes the list in effect. The digest does not depend on order or comments, so nodes can compare it.
// problem is the error of the last Load, or "".
func (r *Revocations) Status() (entries int, digest, problem string) {
	list := r.current()
	return len(list.entries), cmp.Or(list.digest, digestOf(nil)), list.problem
}

func digestOf(entries map[revocation]string) string {
	var lines []string
	for e := range entries {
		lines = append(lines, fmt.Sprintf("%x %s %s", e.serial, e.trustDomain, e.path))
	}
	slices.Sort(lines)
	sum := sha256.Sum256([]byte(strings.Join(lines, "\n")))
	return fmt.Sprintf("%x", sum[:6])
}
