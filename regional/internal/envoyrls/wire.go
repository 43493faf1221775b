package envoyrls

import (
	"errors"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/quorate/quorate/coordinator/rules/normal"
)

// tag is the number of a field and its type on the wire. Every tag that is written fits in one byte.
type tag uint64

const (
	varint    = tag(protowire.VarintType)
	delimited = tag(protowire.BytesType)
)

// The fields that are read or written, with Envoy's names, message by message.
const (
	requestDomain      = 1<<3 | delimited
	requestDescriptors = 2<<3 | delimited
	requestHitsAddend  = 3<<3 | varint
	requestQuotaMode   = 4<<3 | varint

	descriptorEntries        = 1<<3 | delimited
	descriptorLimit          = 2<<3 | delimited
	descriptorHitsAddend     = 3<<3 | delimited
	descriptorIsNegativeHits = 4<<3 | varint

	entryKey   = 1<<3 | delimited
	entryValue = 2<<3 | delimited

	overrideRequestsPerUnit = 1<<3 | varint
	overrideUnit            = 2<<3 | varint
	overrideUnitMultiplier  = 3<<3 | delimited

	wrapperValue = 1<<3 | varint // of UInt32Value and UInt64Value

	responseOverallCode          = 1<<3 | varint
	responseStatuses             = 2<<3 | delimited
	responseResponseHeadersToAdd = 3<<3 | delimited
	responseDynamicMetadata      = 6<<3 | delimited
	responseQuotaMode            = 8<<3 | varint

	statusCode               = 1<<3 | varint
	statusCurrentLimit       = 2<<3 | delimited
	statusLimitRemaining     = 3<<3 | varint
	statusDurationUntilReset = 4<<3 | delimited

	limitRequestsPerUnit = 1<<3 | varint
	limitUnit            = 2<<3 | varint
	limitName            = 3<<3 | delimited
	limitUnitMultiplier  = 4<<3 | delimited

	headerKey   = 1<<3 | delimited
	headerValue = 2<<3 | delimited

	durationSeconds = 1<<3 | varint
)

var errNumber = errors.New("field number is too large")

// field is one field of a message.
type field struct {
	tag   tag
	n     uint64 // value of a varint
	bytes []byte // value of a delimited field
}

// cut reads the first field of a message into f and returns the rest. It skips the values of other
// types, but checks that they are well-formed.
func (f *field) cut(m []byte) (rest []byte, err error) {
	number, typ, n := protowire.ConsumeTag(m)
	if n < 0 {
		return nil, protowire.ParseError(n)
	}
	if number > protowire.MaxValidNumber {
		return nil, errNumber
	}
	m = m[n:]
	f.tag = tag(protowire.EncodeTag(number, typ))
	switch typ {
	case protowire.VarintType:
		f.n, n = protowire.ConsumeVarint(m)
	case protowire.BytesType:
		f.bytes, n = protowire.ConsumeBytes(m)
	default:
		n = protowire.ConsumeFieldValue(number, typ, m)
	}
	if n < 0 {
		return nil, protowire.ParseError(n)
	}
	return m[n:], nil
}

// text returns the field's string. If it equals was, it returns was, so that equal strings in
// successive requests need no new memory. Clients can send any bytes in a header field, and Envoy passes
// them on. An error would let such a request pass uncounted, so text encodes what is not UTF-8.
func (f *field) text(was string) string {
	if was == string(f.bytes) {
		return was
	}
	return normal.Text(string(f.bytes))
}

// appendNumber appends a field. It leaves out zero, which is the default.
func appendNumber(m []byte, t tag, n uint64) []byte {
	if n == 0 {
		return m
	}
	return protowire.AppendVarint(append(m, byte(t)), n)
}

// appendText appends a field. It leaves out the empty string, which is the default.
func appendText(m []byte, t tag, s string) []byte {
	if s == "" {
		return m
	}
	return protowire.AppendString(append(m, byte(t)), s)
}

// begin begins a nested message. It has everything that is appended until end is called with at.
func begin(m []byte, t tag) (_ []byte, at int) {
	return append(m, byte(t), 0), len(m) + 2
}

// end writes the length in front of the message. begin has left one byte for it.
func end(m []byte, at int) []byte {
	n := uint64(len(m) - at)
	if n < 0x80 { // as nearly always, it fits into that byte
		m[at-1] = byte(n)
		return m
	}
	var more [9]byte
	m = append(m, more[:protowire.SizeVarint(n)-1]...)
	copy(m[len(m)-int(n):], m[at:])
	protowire.AppendVarint(m[:at-1], n)
	return m
}
