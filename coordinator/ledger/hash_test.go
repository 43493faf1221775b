package ledger

import (
	"crypto/sha256"
	"encoding/binary"
	"reflect"
	"testing"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/coordinator/quota"
)

// I8: the fast digest of an account is that of all its fields.
func TestDigestHasAllFields(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		state := rapid.Make[AccountState]().Draw(t, "account")
		a := &Account{
			Key: state.Key, level: state.Level, at: state.At, held: state.Held, returns: state.Returns, base: state.Base, oldFill: state.OldFill, unseen: state.Unseen, owner: state.Owner, Memory: state.Memory, overflow: state.Overflow, doubtUntil: state.DoubtUntil,
			split: &split{Limit: state.Limit, Sum: rapid.Make[quota.Capacity]().Draw(t, "shares"), limit: encode(nil, reflect.ValueOf(state.Limit))},
		}
		want := sha256.Sum256(append(encode(nil, reflect.ValueOf(state)), encode(nil, reflect.ValueOf(a.split.Sum))...))
		if a.digest() != binary.LittleEndian.Uint64(want[:]) {
			t.Fatalf("the digest of %+v leaves something out", state)
		}
	})
}
