package access

import (
	"crypto/subtle"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"
)

// rereadAfter is how long the tokens are cached.
const rereadAfter = time.Second

// tokens are the accepted client tokens. There are two during a rotation.
type tokens struct {
	read func() string
	log  *slog.Logger

	mu     sync.Mutex
	all    []string
	readAt time.Time
}

// parseTokens reads one token from each line. Among several lines, one that begins with # is a comment, which must not
// become a guessable token.
func parseTokens(text string) (all []string) {
	text = strings.TrimSpace(strings.ReplaceAll(text, "\uFEFF", ""))
	lines := strings.FieldsFunc(text, func(r rune) bool { return r == '\n' || r == '\r' })
	for _, line := range lines {
		line = strings.TrimSpace(line)
		isComment := len(lines) > 1 && strings.HasPrefix(line, "#")
		if line != "" && !isComment {
			all = append(all, line)
		}
	}
	return all
}

// current rereads under the lock, so that no request is refused by an outdated list after a quiet time.
func (t *tokens) current() []string {
	t.mu.Lock()
	defer t.mu.Unlock()
	if time.Since(t.readAt) < rereadAfter {
		return t.all
	}
	latest := parseTokens(t.read())
	t.readAt = time.Now()
	if len(latest) > 0 && !slices.Equal(latest, t.all) {
		t.all = latest
		t.log.Info("client tokens loaded", "tokens", len(latest))
	}
	return t.all
}

// accept reports whether the value of an Authorization header has one of the tokens.
func (t *tokens) accept(authorization string) bool {
	sent, ok := strings.CutPrefix(authorization, "Bearer ")
	return ok && slices.ContainsFunc(t.current(), func(token string) bool {
		return subtle.ConstantTimeCompare([]byte(sent), []byte(token)) == 1
	})
}
