package protoconv

import (
	"fmt"
	"math"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// ToKey validates the encoding of a key as far as this layer knows it.
func ToKey(b []byte) (quota.Key, error) {
	if len(b) == 0 {
		return "", malformed("key", "empty")
	}
	if len(b) > MaxKeyBytes {
		return "", malformed("key", "%d bytes, at most %d are allowed", len(b), MaxKeyBytes)
	}
	return quota.Key(b), nil
}

// ToSession validates a session number; 0 is no session.
func ToSession(n uint64) (quota.SessionID, error) {
	n, err := exact("session", n)
	return quota.SessionID(n), err
}

// ToDuration converts microseconds to a duration, which must not be negative.
func ToDuration(field string, us int64) (time.Duration, error) {
	if us < 0 || us > math.MaxInt64/int64(time.Microsecond) {
		return 0, malformed(field, "%d us is not a duration", us)
	}
	return time.Duration(us) * time.Microsecond, nil
}

// toNumber validates what numbers an assignment; both are positive.
func toNumber(session, epoch uint64) (quota.SessionID, quota.Epoch, error) {
	if session == 0 || session > maxExact {
		return 0, 0, malformed("session", "%d does not number a session", session)
	}
	if epoch == 0 || epoch > maxExact {
		return 0, 0, malformed("epoch", "%d does not number an assignment", epoch)
	}
	return quota.SessionID(session), quota.Epoch(epoch), nil
}

func tokens(field string, have int64, least quota.Tokens) (quota.Tokens, error) {
	if t := quota.Tokens(have); t >= least && t <= quota.MaxTokens {
		return t, nil
	}
	return 0, malformed(field, "%d is outside %d…%d", have, least, quota.MaxTokens)
}

func exact(field string, have uint64) (uint64, error) {
	if have > maxExact {
		return 0, malformed(field, "%d is above %d", have, maxExact)
	}
	return have, nil
}

func saturate(t, least quota.Tokens) quota.Tokens { return min(max(t, least), quota.MaxTokens) }

// each decodes a repeated field; nil stays nil.
func each[M, T any](field string, in []M, decode func(M) (T, error)) ([]T, error) {
	var out []T
	for i, m := range in {
		t, err := decode(m)
		if err != nil {
			return nil, fmt.Errorf("decode %s[%d]: %w", field, i, err)
		}
		out = append(out, t)
	}
	return out, nil
}

func malformed(field, format string, args ...any) error {
	return fmt.Errorf("%w: field %s: %s", ErrMalformed, field, fmt.Sprintf(format, args...))
}
