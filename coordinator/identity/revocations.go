package identity

import (
	"crypto/sha256"
	"crypto/x509"
	"errors"
	"fmt"
	"maps"
	"math/big"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
)

// ErrRevoked means that a certificate or its identity is on the revocation list.
var ErrRevoked = errors.New("revoked")

// Revocations is a revocation list that can change while connections are open, so servers check it for each request.
// It is safe for concurrent use. A nil or zero Revocations revokes nothing.
type Revocations struct {
	list atomic.Pointer[revocationList]
}

// revocationList is immutable once it is stored.
type revocationList struct {
	entries map[revocation]bool
	problem string
}

// revocation is one entry: a serial number as big-endian bytes, or the path of a SPIFFE ID. An empty trustDomain
// matches all.
type revocation struct{ serial, trustDomain, path string }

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
	text, problem := read()
	next := revocationList{entries: map[revocation]bool{}}
	text = strings.NewReplacer("\r\n", "\n", "\r", "\n", "\uFEFF", "").Replace(text)
	for i, line := range strings.Split(text, "\n") {
		line, _, _ = strings.Cut(line, "#")
		line = strings.TrimSpace(line)
		if line == "" {
			continue
		}
		entry, err := parseRevocation(line)
		if err == nil {
			next.entries[entry] = true
		} else if problem == nil {
			problem = fmt.Errorf("line %d: %w", i+1, err)
		}
	}
	if problem != nil {
		maps.Copy(next.entries, r.current().entries)
		next.problem = problem.Error()
	}
	r.list.Store(&next)
	return problem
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

// Check returns ErrRevoked if one of the certificates is revoked. They need no quorate identity.
func (r *Revocations) Check(chain ...*x509.Certificate) error {
	list := r.current()
	if len(list.entries) == 0 {
		return nil
	}
	for _, c := range chain {
		for _, uri := range c.URIs {
			if err := list.checkURI(uri.Host, uri.Path); err != nil {
				return err
			}
		}
		if list.entries[revocation{serial: string(c.SerialNumber.Bytes())}] {
			return fmt.Errorf("the certificate %q with serial=%X is %w", c.Subject.CommonName, c.SerialNumber, ErrRevoked)
		}
	}
	return nil
}

// CheckID returns ErrRevoked if an identity is revoked.
func (r *Revocations) CheckID(id ID) error { return r.current().checkURI(id.Domain, id.URI().Path) }

func (l revocationList) checkURI(trustDomain, path string) error {
	isListed := l.entries[revocation{path: path}] || l.entries[revocation{trustDomain: trustDomain, path: path}]
	if isListed && path != "" {
		return fmt.Errorf("the identity %s is %w", strings.TrimPrefix(path, "/quorate/"), ErrRevoked)
	}
	return nil
}

// Status describes the list in effect. The digest does not depend on order or comments, so nodes can compare it.
// problem is the error of the last Load, or "".
func (r *Revocations) Status() (entries int, digest, problem string) {
	list := r.current()
	var lines []string
	for e := range list.entries {
		lines = append(lines, fmt.Sprintf("%x %s %s", e.serial, e.trustDomain, e.path))
	}
	slices.Sort(lines)
	sum := sha256.Sum256([]byte(strings.Join(lines, "\n")))
	return len(lines), fmt.Sprintf("%x", sum[:6]), list.problem
}
