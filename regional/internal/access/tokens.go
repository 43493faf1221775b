package access

import (
	"context"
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
	configured func() string
	reread     func() string // nil without a file
	allowWeak  bool
	log        *slog.Logger

	mu     sync.Mutex
	all    []string
	text   string // as last read, so that each change is logged once
	readAt time.Time
}

// watch rereads the file until ctx is done, so that a mistake is logged before a client runs into it.
func (t *tokens) watch(ctx context.Context) {
	for {
		t.current()
		select {
		case <-ctx.Done():
			return
		case <-time.After(rereadAfter):
		}
	}
}

// current rereads under the lock, so that no request is refused by an outdated list after a quiet time.
func (t *tokens) current() []string {
	t.mu.Lock()
	defer t.mu.Unlock()
	if time.Since(t.readAt) < rereadAfter {
		return t.all
	}
	if t.readAt.IsZero() {
		t.load(t.configured())
	}
	if t.reread != nil {
		t.load(t.reread())
	}
	t.readAt = time.Now()
	return t.all
}

// load keeps the earlier tokens if text is blank, as a file is while it is being rewritten. Commenting them out is
// deliberate, and withdraws them.
func (t *tokens) load(text string) {
	text = strings.TrimRight(text, "\r\n")
	if text == t.text {
		return
	}
	t.text = text
	lines := nonBlankLines(text)
	if len(lines) == 0 {
		t.log.Warn("client_token_file is empty, missing, unreadable or too large; the earlier tokens stay in effect. "+
			"To withdraw all tokens, leave only a comment in it", "tokens", len(t.all))
		return
	}
	latest := t.parse(text)
	if t.reread != nil { // the tokens of a setting are loaded late, so New checks those
		t.warnIfWeak(latest)
	}
	for _, warning := range tokenWarnings(lines, latest, t.all) {
		t.log.Warn(warning)
	}
	t.all = latest
	t.log.Info("client tokens loaded", "tokens", len(latest))
}

// parse returns the tokens in the text of the file or the setting.
func (t *tokens) parse(text string) []string {
	all := parseTokens(text)
	if lines := nonBlankLines(text); t.reread == nil && len(lines) == 1 && len(all) == 1 {
		return lines // a setting like "a # b" has no comment
	}
	return all
}

func (t *tokens) warnIfWeak(all []string) {
	if !t.allowWeak && slices.ContainsFunc(all, isWeak) {
		t.log.Warn(weakTokenWarning)
	}
}

// areConfigured reports whether the agent has a token or a token file. Withdrawing all tokens of a file must not open
// what they have guarded.
func (t *tokens) areConfigured() bool { return t.reread != nil || t.configured() != "" }

// accept reports whether the value of an Authorization header has one of the tokens.
func (t *tokens) accept(authorization string) bool {
	sent, ok := strings.CutPrefix(authorization, "Bearer ")
	return ok && slices.ContainsFunc(t.current(), func(token string) bool {
		return subtle.ConstantTimeCompare([]byte(sent), []byte(token)) == 1
	})
}
