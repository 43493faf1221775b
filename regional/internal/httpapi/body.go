package httpapi

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"mime"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/rules/normal"
	"github.com/quorate/quorate/regional/enforce"
)

// maxBodyBytes bounds the bodies of /v1/check and /v1/settle to the usual size of a URL.
const maxBodyBytes = 64 << 10

// The types of bodies.
const (
	jsonType = "application/json"
	formType = "application/x-www-form-urlencoded"
)

// readBody returns the body of a request and its media type.
func readBody(r *http.Request) (body []byte, kind string, err error) {
	body, err = io.ReadAll(io.LimitReader(r.Body, maxBodyBytes+1))
	switch {
	case err != nil:
		return nil, "", fmt.Errorf("%w: read body: %w", ErrBadRequest, err)
	case len(body) > maxBodyBytes:
		return nil, "", fmt.Errorf("%w: the body exceeds %d bytes", ErrBadRequest, maxBodyBytes)
	}
	kind, _, _ = mime.ParseMediaType(r.Header.Get("Content-Type")) // what cannot be read is no type
	return body, kind, nil
}

// The fields of the JSON bodies.
var (
	checkFields  = []string{"domain", "descriptors", "hits", "override", "wait_ms", "reserve"}
	settleFields = []string{"domain", "descriptors", "override", "estimate", "actual", "reservation", "reserved"}
)

// parseCheckBody reads the JSON body of /v1/check. Its values are only values: none names a source.
func parseCheckBody(body []byte) (query, error) {
	o := readObject(body, checkFields)
	q := query{Request: o.request(), body: true}
	hits := o.costs("hits")
	o.failWith(hits.check("hits", len(q.Descriptors)))
	if wait := o.number("wait_ms", uint64(maxWait/time.Millisecond)); wait != nil {
		q.wait = time.Duration(*wait) * time.Millisecond
	}
	q.reserve = o.flag("reserve")
	if o.err != nil {
		return query{}, o.err
	}
	q.priced = hits.isPriced()
	for i := range q.Descriptors {
		d := &q.Descriptors[i]
		if hits.given() {
			d.Hits = new(hits.of(i))
		}
		q.priced = q.priced || !d.Override.IsZero()
	}
	return q, nil
}

// object is a JSON object that is read field by field. It is stricter than json.Unmarshal, which takes null for nothing, ignores the case
// of names and lets the last of two equal names win: each would count a request under other values than its caller means.
type object struct {
	fields map[string]json.RawMessage
	err    error // the first mistake; after it, all fields read as absent
}

// readObject reads a body that may have the known fields.
func readObject(body []byte, known []string) *object {
	o := &object{}
	var raw json.RawMessage
	body = bytes.TrimPrefix(body, []byte("\uFEFF")) // Windows saves files with a byte order mark
	if err := json.Unmarshal(normal.JSON(body), &raw); err != nil {
		o.fail("the body is not JSON: %w", err)
		return o
	}
	o.fields = o.members("the body", raw)
	for _, name := range slices.Sorted(maps.Keys(o.fields)) {
		if !slices.Contains(known, name) {
			o.fail("the body has an unknown field %.64q; valid fields are %s", name, strings.Join(known, ", "))
		}
	}
	return o
}

func (o *object) fail(format string, args ...any) {
	o.failWith(fmt.Errorf("%w: %w", ErrBadRequest, fmt.Errorf(format, args...)))
}

// failWith notes an error that is ErrBadRequest, or nil.
func (o *object) failWith(err error) {
	if o.err == nil && err != nil {
		o.err = err
		o.fields = nil
	}
}

// members returns those of raw, which is valid JSON.
func (o *object) members(where string, raw json.RawMessage) map[string]json.RawMessage {
	d := json.NewDecoder(bytes.NewReader(raw))
	if open, err := d.Token(); err != nil || open != json.Delim('{') {
		o.fail("%s is %s: expected an object", where, kindOf(raw))
		return nil
	}
	all := map[string]json.RawMessage{}
	for d.More() {
		var value json.RawMessage
		token, err := d.Token()
		if err = errors.Join(err, d.Decode(&value)); err != nil {
			o.fail("%s: %w", where, err)
			return nil
		}
		name, _ := token.(string)
		if all[name] != nil {
			o.fail("%s contains %.64q twice", where, name)
			return nil
		}
		all[name] = value
	}
	return all
}

// kindOf names the type of a JSON value. Errors do not repeat values, because they may be secrets.
func kindOf(raw json.RawMessage) string {
	switch raw[0] {
	case '{':
		return "an object"
	case '[':
		return "a list"
	case '"':
		return "a string"
	case 't', 'f':
		return "a boolean"
	case 'n':
		return "null"
	}
	return "a number"
}

// text returns raw as a string, empty if it is absent.
func (o *object) text(where string, raw json.RawMessage) (s string) {
	if raw != nil && (raw[0] != '"' || json.Unmarshal(raw, &s) != nil) {
		o.fail("%s is %s: expected a string", where, kindOf(raw))
	}
	return s
}

// number returns a field with a whole number, nil if it is absent.
func (o *object) number(name string, maximum uint64) *uint64 {
	raw := o.fields[name]
	if raw == nil {
		return nil
	}
	return new(o.whole(name, raw, maximum))
}

// whole returns raw as a whole number.
func (o *object) whole(where string, raw json.RawMessage, maximum uint64) uint64 {
	n, err := strconv.ParseUint(string(raw), 10, 64)
	if f, notFloat := strconv.ParseFloat(string(raw), 64); err != nil && notFloat == nil && f >= 0 && f < 1<<64 && f == math.Trunc(f) {
		n, err = uint64(f), nil // like 500.0, which many languages write
	}
	if err != nil || n > maximum {
		o.fail("%s: expected an integer from 0 to %d", where, maximum)
	}
	return n
}

func (o *object) flag(name string) bool {
	raw := o.fields[name]
	if raw != nil && raw[0] != 't' && raw[0] != 'f' {
		o.fail("%s is %s: expected true or false", name, kindOf(raw))
	}
	return string(raw) == "true"
}

// request reads domain, descriptors and override.
func (o *object) request() enforce.Request {
	req := enforce.Request{Domain: o.text("domain", o.fields["domain"]), AnyOrder: true}
	if req.Domain == "" {
		o.fail(`domain is missing; add "domain": "DOMAIN"`)
	}
	var list []json.RawMessage
	if json.Unmarshal(o.fields["descriptors"], &list) != nil || len(list) == 0 {
		o.fail(`descriptors: expected a list of at least one object, like [{"user": "42"}]`)
	}
	entries := 0
	overrides := o.overrides(len(list))
	for i, raw := range list {
		d := enforce.Descriptor{Entries: o.entries(fmt.Sprintf("descriptors[%d]", i), raw), Override: overrides[i]}
		req.Descriptors, entries = append(req.Descriptors, d), entries+len(d.Entries)
	}
	if entries > maxEntries {
		o.fail("%d entries, at most %d are allowed", entries, maxEntries)
	}
	return req
}

// entries reads one descriptor.
func (o *object) entries(where string, raw json.RawMessage) (entries []rules.Entry) {
	members := o.members(where, raw)
	if len(members) == 0 || members[""] != nil {
		o.fail(`%s is empty or has an empty key: expected keys and values, like {"user": "42"}`, where)
	}
	for _, key := range slices.Sorted(maps.Keys(members)) {
		entries = append(entries, rules.Entry{Key: key, Value: o.text(fmt.Sprintf("%s: the value of %.64q", where, key), members[key])})
	}
	return entries
}
