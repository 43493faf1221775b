package ledger

import (
	"crypto/sha256"
	"encoding/binary"
	"reflect"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
)

// Hash returns the hash of the whole state (I8). It costs time in the number of
// regions and configurations, not of accounts, rules and edits: each account's digest is
// added up as it changes, and rules and the history are hashed when there is an edit.
func (l *Ledger) Hash() [32]byte {
	s := l.state()
	var b []byte
	for i := range s.Configs {
		c := &s.Configs[i]
		b = append(b, c.hash[:]...)
		c.Sources, c.Limits = nil, nil
	}
	b = binary.BigEndian.AppendUint64(encode(b, reflect.ValueOf(s)), l.sum)
	return sha256.Sum256(append(b, l.edits.hash[:]...))
}

// digest is the account's part in the state hash. It includes the sum of the standing shares,
// to check that a restored ledger computes the same ones. It hashes what encode appends for these
// values, but is several times faster.
func (a *Account) digest() uint64 {
	b := appendText(make([]byte, 0, 512), string(a.Key))
	b = append(b, a.split.limit...)
	b = appendInts(b, int64(a.level), int64(a.at))
	b = binary.AppendUvarint(b, uint64(len(a.held)))
	for i := range a.held {
		h := &a.held[i]
		b = binary.AppendUvarint(appendText(b, h.Region), uint64(h.Epoch))
		b = appendBool(appendCapacity(b, h.Lease), h.Leased)
		if b = appendBool(b, h.Flight != nil); h.Flight != nil {
			b = appendInts(appendCapacity(b, h.Flight.Lease), int64(h.Flight.Credit))
			b = appendBool(b, h.Flight.Release)
		}
		b = appendInts(b, int64(h.Began))
	}
	b = binary.AppendUvarint(b, uint64(len(a.returns)))
	for _, r := range a.returns {
		b = appendText(appendInts(b, int64(r.At), int64(r.Tokens)), r.From)
	}
	b = appendText(appendText(appendInts(b, int64(a.base), int64(a.oldFill)), a.unseen), a.owner)
	b = binary.AppendUvarint(b, uint64(len(a.Most)))
	for _, m := range a.Most {
		b = appendInts(b, int64(m.Limit), int64(m.Shares))
	}
	b = appendInts(b, int64(a.Whole), int64(a.Least), int64(a.Window))
	b = binary.AppendUvarint(appendInts(b, int64(a.overflow.Tokens), int64(a.overflow.At)), a.overflow.Term)
	b = appendCapacity(appendInts(b, int64(a.doubtUntil)), a.split.Sum)
	d := sha256.Sum256(b)
	return binary.LittleEndian.Uint64(d[:])
}

func appendText(b []byte, s string) []byte {
	return append(binary.AppendUvarint(b, uint64(len(s))), s...)
}

func appendInts(b []byte, all ...int64) []byte {
	for _, n := range all {
		b = binary.AppendVarint(b, n)
	}
	return b
}

func appendCapacity(b []byte, c quota.Capacity) []byte {
	return appendInts(b, int64(c.Rate.Tokens), int64(c.Rate.Per), int64(c.Burst))
}

func appendBool(b []byte, v bool) []byte {
	if v {
		return append(b, 1)
	}
	return append(b, 0)
}

// encode appends a value in one unambiguous form. Of a struct it appends all exported fields.
func encode(b []byte, v reflect.Value) []byte {
	switch v.Kind() {
	case reflect.Bool:
		return appendBool(b, v.Bool())
	case reflect.Int64:
		return binary.AppendVarint(b, v.Int())
	case reflect.Uint64, reflect.Uint8:
		return binary.AppendUvarint(b, v.Uint())
	case reflect.String:
		return appendText(b, v.String())
	case reflect.Pointer:
		if v.IsNil() {
			return append(b, 0)
		}
		return encode(append(b, 1), v.Elem())
	case reflect.Slice, reflect.Array:
		b = binary.AppendUvarint(b, uint64(v.Len()))
		for i := range v.Len() {
			b = encode(b, v.Index(i))
		}
	case reflect.Map:
		b = binary.AppendUvarint(b, uint64(v.Len()))
		keys := v.MapKeys()
		slices.SortFunc(keys, func(a, b reflect.Value) int { return strings.Compare(a.String(), b.String()) })
		for _, k := range keys {
			b = encode(encode(b, k), v.MapIndex(k))
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if f := v.Field(i); f.CanInterface() {
				b = encode(b, f)
			}
		}
	default:
		panic("encode " + v.Type().String())
	}
	return b
}
