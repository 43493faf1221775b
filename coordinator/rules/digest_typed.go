package rules

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"regexp"
	"strings"
)

// An operator marks a digest by a second equals sign: api_key==533f…. Whatever takes their input shortens it to the
// form that DigestIn reads, and refuses what is no digest. That would be taken for a value, which no client has.

// ShortDigest returns an operator's value with its digest as commands show it. The operator may write 32 digits or the
// 64 of a whole SHA-256, in either case. Any other value is returned as it is.
func ShortDigest(value string) string {
	i := strings.LastIndexByte(value, '=')
	if i < 0 {
		return value
	}
	sum, err := hex.DecodeString(value[i+1:])
	if err != nil || len(sum) != digestBytes && len(sum) != sha256.Size {
		return value
	}
	short := value[:i+1] + hex.EncodeToString(sum[:digestBytes])
	if DigestIn(short) == "" {
		return value
	}
	return short
}

// IsTypedDigest reports whether an operator's value has a digest, in any form that ShortDigest accepts.
func IsTypedDigest(value string) bool { return DigestIn(ShortDigest(value)) != "" }

// markedWord matches an equals sign before a word. In a name like =1+1, the sign is no mark.
var markedWord = regexp.MustCompile(`^=[\w\s.:…-]*$`)

// markedPattern matches the same after the pattern of a descriptor.
var markedPattern = regexp.MustCompile(`\*.*=[\w.:…-]+$`)

// CheckDigest returns an error if an operator's value is marked as a digest, and is none. It needs no rules, and is for
// values that will be stored. The error never has the value.
func CheckDigest(e Entry) error {
	if IsTypedDigest(e.Value) || !markedWord.MatchString(e.Value) {
		return nil
	}
	return notADigest(e)
}

// MayMarkDigest reports whether Set.CheckDigest can refuse a value.
func MayMarkDigest(value string) bool {
	return !IsTypedDigest(value) && (strings.HasPrefix(value, "=") || markedPattern.MatchString(value))
}

// CheckDigest is like the function of that name, but only for keys that the domain hashes. It refuses every value with
// the mark, because a secret that begins with an equals sign can be given as its digest.
func (s *Set) CheckDigest(domain string, e Entry) error {
	if !s.HasDomain(domain) || !s.domains[domain].hides[e.Key] || !MayMarkDigest(e.Value) {
		return nil
	}
	return notADigest(e)
}

func notADigest(e Entry) error {
	return fmt.Errorf("the value of %s is marked as a digest by its own `=`, but is not 32 or 64 hexadecimal digits; "+
		"give the whole digest, or the value without that `=`", quoted(e.Key))
}
