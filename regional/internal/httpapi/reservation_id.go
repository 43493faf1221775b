package httpapi

import (
	"cmp"
	"crypto/rand"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"math"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/core/settle"
	"github.com/quorate/quorate/regional/enforce"
)

// reservedCall is all that a settlement needs to know of its check. The id of a reservation is this, encoded: packed if
// it is anchored, and otherwise as JSON. So a check stores nothing, a reservation that is never settled costs nothing,
// and any agent can read one.
//
// The id is not signed: only clients that may give any tokens back can settle.
type reservedCall struct {
	nonce, region string
	// check has the domain, and the entries, digests and override of each descriptor.
	check     enforce.Request
	estimates costs
	settle.Reservation
	// chargedBy is as in enforce.Request.
	chargedBy string
}

// An id begins with a head that names its format, so that an agent which would overlook a part of it refuses it.
const (
	reservationHead = "r1."
	listsHead       = "r2." // JSON with Estimates
	digestsHead     = "r3." // JSON with Digests
	packedHead      = "r4."
	// maxReservation bounds an id, so that it fits into a body or a URL.
	maxReservation = 32 << 10
)

// errOtherRegion means that a reservation is not of this agent's region, which has none of its tokens and cannot know
// whether it is settled.
var errOtherRegion = errors.New("the reservation belongs to another region")

var errChanged = fmt.Errorf("%w: reservation: truncated or modified; send it exactly as /v1/check returned it",
	ErrBadRequest)

// newReservedCall returns the reservation for a check, without what its decision adds.
func (cfg *Config) newReservedCall(req enforce.Request) *reservedCall {
	r := &reservedCall{nonce: rand.Text(), region: cfg.Region, check: cfg.Conceal(req), estimates: costs{isList: true}}
	for _, d := range req.Descriptors {
		r.estimates.values = append(r.estimates.values, *cmp.Or(d.Hits, new(uint64(1))))
	}
	return r
}

// checkReservable returns an error if a check that is yet to be decided would get too long a reservation.
func (cfg *Config) checkReservable(req enforce.Request) error {
	if isSurelyReservable(&req) {
		return nil
	}
	r := cfg.newReservedCall(req)
	r.Reservation = settle.Reservation{Waived: math.MaxUint64, At: cfg.Wall(), HasFinal: true} // at their whole length
	if n := len(r.id()); n > maxReservation {
		return fmt.Errorf("%w: the reservation would be %d bytes, at most %d are allowed: "+
			"send shorter values, or settle with an Idempotency-Key",
			ErrBadRequest, n, maxReservation)
	}
	return nil
}

// isSurelyReservable spares a usual request the encoding that would tell its length. JSON has at most six bytes for one
// of text, and a key stands twice if it has a digest. Half of the space is left for base64 and the other fields.
func isSurelyReservable(req *enforce.Request) bool {
	const escaped, perEntry = 6, 256 // the latter for its digest, estimate and override
	bytes := escaped * len(req.Domain)
	for _, d := range req.Descriptors {
		for _, e := range d.Entries {
			bytes += perEntry + escaped*(2*len(e.Key)+len(e.Value))
		}
	}
	return bytes <= maxReservation/2
}

// reservationID returns the id for an admitted check. One that has no room for its accounts goes by the rules when it
// is settled.
func (cfg *Config) reservationID(req enforce.Request, d *enforce.Decision) string {
	r := cfg.newReservedCall(req) // concealed by the rules that the decision may just have adopted
	r.Reservation = settle.Reserve(d, cfg.Wall())
	if d.Degraded {
		r.chargedBy = cfg.Agent
	}
	if id := r.id(); len(id) <= maxReservation {
		return id
	}
	r.Accounts = nil
	r.chargedBy = ""
	return r.id()
}

func (r *reservedCall) id() string {
	if r.IsAnchored && len(r.Accounts) > 0 {
		return seal(packedHead, r.pack())
	}
	return r.asJSON().id()
}

// seal returns an id, with a checksum of its payload.
func seal(head string, payload []byte) string {
	checked := binary.BigEndian.AppendUint32(payload, crc32.ChecksumIEEE(payload))
	return head + base64.RawURLEncoding.EncodeToString(checked)
}

// unseal returns the payload of an id.
func unseal(id string) ([]byte, error) {
	_, text, _ := strings.Cut(id, ".")
	b, err := base64.RawURLEncoding.DecodeString(text)
	n := len(b) - crc32.Size
	if err != nil || n < 0 || crc32.ChecksumIEEE(b[:n]) != binary.BigEndian.Uint32(b[n:]) {
		return nil, errChanged
	}
	return b[:n], nil
}

// parseReservedCall reads an id of any format. If only its check cannot be read, it returns both the rest and an error.
func parseReservedCall(id string) (*reservedCall, error) {
	if !strings.HasPrefix(id, packedHead) {
		r, err := parseReservation(id)
		if err != nil {
			return nil, err
		}
		return r.reservedCall()
	}
	payload, err := unseal(id)
	if err != nil {
		return nil, err
	}
	return unpack(payload)
}

// settlement returns the request that corrects the reservation to the actual cost. A descriptor that was not charged
// costs nothing in it.
func (r *reservedCall) settlement(actual costs) (enforce.Request, error) {
	req, err := settlementOf(r.check, r.estimates, actual)
	if err != nil {
		return req, err
	}
	for i := range req.Descriptors {
		req.Descriptors[i].Digests = r.check.Descriptors[i].Digests
	}
	r.Complete(&req)
	req.ChargedBy = r.chargedBy
	if err := req.CheckAccounts(); err != nil || r.At < 0 || r.At > quota.Micros(quota.MaxTokens) {
		return req, errChanged
	}
	return req, nil
}
