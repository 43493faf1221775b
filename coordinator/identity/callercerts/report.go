package callercerts

import (
	"crypto/x509"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// maxSuspects bounds the suspect lines of a report.
const maxSuspects = 10

// Report describes the process's revocation list and its callers.
func (t *Tracker) Report() *quoratev1.AccessReport {
	report := &quoratev1.AccessReport{Callers: t.watched()}
	if t.revoked != nil {
		entries, digest, problem := t.revoked.Status()
		report.Entries = int64(entries)
		report.Digest = digest
		report.Problem = problem
		report.Suspects = t.suspects()
	}
	Sanitize(report)
	return report
}

// watched returns the certificates whose expiry would lock a caller out.
func (t *Tracker) watched() (all []*quoratev1.CallerCertificate) {
	now := time.Now()
	for _, r := range t.records() {
		if !r.isWatched || t.revoked.Check(r.chain...) != nil {
			continue
		}
		c := &quoratev1.CallerCertificate{
			Name: r.name, Scope: r.scope, ExpiresS: r.expires().Unix(), FirstSeenUs: r.firstSeen.UnixMicro(),
		}
		if expiresSoon(c, now) {
			c.LastSeenUs = r.lastSeen.Load()
		}
		all = append(all, c)
	}
	return all
}

// suspects returns the minor ones last, so that they are the ones that get cut off.
func (t *Tracker) suspects() []*quoratev1.SuspectLine {
	var known []*x509.Certificate
	for _, r := range t.records() {
		known = append(known, r.chain[0])
	}
	var major, minor []*quoratev1.SuspectLine
	for _, s := range t.revoked.Suspects(known...) {
		line := &quoratev1.SuspectLine{Line: int64(s.Line), Reason: s.Reason, Minor: s.Minor}
		if s.Minor {
			minor = append(minor, line)
		} else {
			major = append(major, line)
		}
	}
	return append(major, minor...)
}

// Sanitize bounds the size of a report, and makes its texts safe for a terminal.
func Sanitize(r *quoratev1.AccessReport) {
	r.Digest = printable(r.Digest)
	r.Problem = printable(r.Problem)
	r.Suspects = slices.Clone(r.Suspects[:min(len(r.Suspects), maxSuspects)])
	for _, s := range r.Suspects {
		s.Reason = printable(s.Reason)
	}
	r.Callers = slices.Clone(r.Callers[:min(len(r.Callers), maxCertificates)])
	for _, c := range r.Callers {
		c.Name = printable(c.Name)
		c.Scope = printable(c.Scope)
	}
}

// printable returns valid UTF-8 of bounded length, on one line.
func printable(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) {
			return r
		}
		return ' '
	}, fmt.Sprintf("%.400s", text))
}

// ForScope returns a shallow copy of a report with what a caller may see. One who is scoped to a domain learns that
// the list has a problem, but no names from outside that domain.
func ForScope(r *quoratev1.AccessReport, scope string) *quoratev1.AccessReport {
	shown := &quoratev1.AccessReport{Entries: r.Entries, Digest: r.Digest}
	if scope == "" {
		shown.Problem = r.Problem
		shown.Suspects = r.Suspects
		shown.Callers = r.Callers
		return shown
	}
	const hidden = "the details need a certificate that is not scoped to a domain"
	if r.Problem != "" {
		shown.Problem = hidden
	}
	for _, s := range r.Suspects {
		shown.Suspects = append(shown.Suspects, &quoratev1.SuspectLine{Line: s.Line, Reason: hidden, Minor: s.Minor})
	}
	for _, c := range r.Callers {
		if c.Scope == scope {
			shown.Callers = append(shown.Callers, c)
		}
	}
	return shown
}
