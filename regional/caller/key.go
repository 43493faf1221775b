package caller

import (
	"errors"
	"fmt"
	"strings"

	"github.com/quorate/quorate/coordinator/rules/normal"
)

// Missing says what to do with a call that has no value for a key. There is no default, because a
// client may leave a header out to escape a limit.
type Missing uint8

// The policies.
const (
	_ Missing = iota
	// Refuse refuses the call as invalid: 400, or INVALID_ARGUMENT.
	Refuse
	// Skip does not count this descriptor, only the others of the call. A client can escape this
	// limit by leaving the value out.
	Skip
	// Share counts all such calls together, under an empty value.
	Share
	// Else counts the call by the keys that follow this one in its descriptor, instead. If the value is there, those
	// keys are left out. So a user's key with Else, followed by a key for the IP address, counts a logged-in client by
	// user and any other by address.
	Else
)

// Key is one entry of a descriptor, read from calls of type T.
type Key[T any] struct {
	// Name is the entry's key in the rules.
	Name string
	// Missing is what happens if Value returns an empty text.
	Missing Missing
	// Value reads the entry's value. If it returns an error, the call is refused, whatever Missing
	// says. The client sees the error, so it must not contain a secret.
	Value func(call T) (string, error)
	// Secret says that the value is a credential. Calls are then refused if their rule would store it in plain text,
	// unless the rule says `hash_value: false`.
	Secret bool
	// Form is the normal form of what Value returns, zero for none. With one, a rule also matches if it spells the value
	// otherwise.
	Form normal.Form
	// FormOf, if set, returns the form for one call in place of Form. A path needs it: see normal.Directory.
	FormOf func(call T) normal.Form
	// Address, if set, returns the client's IP address when Value is its network: see Addresses.Whole.
	Address func(call T) string
}

// address returns rules.Source.Address for the key's value in a call.
func (k *Key[T]) address(call T, value string) string {
	if k.Address == nil || !strings.Contains(value, "/") {
		return ""
	}
	return k.Address(call)
}

func (k *Key[T]) form(call T) normal.Form {
	if k.FormOf != nil {
		return k.FormOf(call)
	}
	return k.Form
}

// ErrMany: a value that must be unique is there several times.
var ErrMany = errors.New("given more than once")

// One returns the only element of values, empty if there is none.
func One(values []string) (string, error) {
	switch len(values) {
	case 0:
		return "", nil
	case 1:
		return values[0], nil
	}
	return "", ErrMany
}

// BearerToken returns the token in the value of an Authorization header, empty for another scheme.
// The case of the scheme does not matter, or a client could count as several.
func BearerToken(authorization string) string {
	scheme, token, _ := strings.Cut(authorization, " ")
	if !strings.EqualFold(scheme, "Bearer") {
		return ""
	}
	return strings.Trim(token, " ")
}

// RefusedError says why a call is refused as invalid.
type RefusedError struct {
	Name string // of the key, or empty if Err says what is refused
	Err  error
}

// ErrMissing: the call has no value for a key.
var ErrMissing = errors.New("missing")

func (e *RefusedError) Error() string {
	if e.Name == "" {
		return fmt.Sprintf("rate limit: %v", e.Err)
	}
	return fmt.Sprintf("rate limit key %q: %v", e.Name, e.Err)
}

// Unwrap returns Err.
func (e *RefusedError) Unwrap() error { return e.Err }
