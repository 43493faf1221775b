package httpapi

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"mime"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tidwall/gjson"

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

// maxDiscardedBytes bounds what discardBody reads.
const maxDiscardedBytes = 16 << 20

// discardBody reads a body that means nothing. net/http notices only afterwards that a caller has left, and the check
// of such a caller must not be billed.
func discardBody(r *http.Request) error {
	if r.ContentLength == 0 {
		return nil
	}
	if _, err := io.Copy(io.Discard, io.LimitReader(r.Body, maxDiscardedBytes)); err != nil {
		return fmt.Errorf("%w: read body: %w", ErrBadRequest, err)
	}
	return nil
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
	fields map[string]gjson.Result
	err    error // the first mistake; after it, all fields read as absent
}

// readObject reads a body that may have the known fields.
func readObject(body []byte, known []string) *object {
	o := &object{}
	body = normal.JSON(bytes.TrimPrefix(body, []byte("\uFEFF"))) // Windows saves files with a byte order mark
	if !json.Valid(body) {
		o.fail("the body is not JSON: %w", json.Unmarshal(body, new(json.RawMessage)))
		return o
	}
	members := o.members("the body", gjson.ParseBytes(body))
	if o.err != nil {
		return o
	}
	o.fields = make(map[string]gjson.Result, len(members))
	for _, m := range members {
		if !slices.Contains(known, m.name) {
			o.fail("the body has an unknown field %.64q; valid fields are %s", m.name, strings.Join(known, ", "))
			break
		}
		o.fields[m.name] = m.value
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

type member struct {
	name  string
	value gjson.Result
}

// members returns those of an object, sorted by name.
func (o *object) members(where string, v gjson.Result) (all []member) {
	if !v.IsObject() {
		o.fail("%s is %s: expected an object", where, kindOf(v))
		return nil
	}
	for name, value := range v.ForEach {
		all = append(all, member{textOf(name), value})
	}
	slices.SortFunc(all, func(a, b member) int { return strings.Compare(a.name, b.name) })
	for i := 1; i < len(all); i++ {
		if all[i].name == all[i-1].name {
			o.fail("%s contains %.64q twice", where, all[i].name)
			return nil
		}
	}
	return all
}

// kindOf names the type of a JSON value. Errors do not repeat values, because they may be secrets.
func kindOf(v gjson.Result) string {
	switch {
	case v.IsObject():
		return "an object"
	case v.IsArray():
		return "a list"
	case v.IsBool():
		return "a boolean"
	case v.Type == gjson.String:
		return "a string"
	case v.Type == gjson.Null:
		return "null"
	}
	return "a number"
}

// textOf returns a JSON string. It is a copy, so that a value which is kept does not keep the whole body.
func textOf(v gjson.Result) string { return strings.Clone(v.Str) }

// text returns a string, empty if it is absent.
func (o *object) text(where string, v gjson.Result) string {
	if v.Exists() && v.Type != gjson.String {
		o.fail("%s is %s: expected a string", where, kindOf(v))
	}
	return textOf(v)
}

// number returns a field with a whole number, nil if it is absent.
func (o *object) number(name string, maximum uint64) *uint64 {
	v := o.fields[name]
	if !v.Exists() {
		return nil
	}
	return new(o.whole(name, v, maximum))
}

// costAdvice returns the end of the error for an invalid cost. It is empty unless the cost is too large.
func costAdvice(text string) string {
	if n, _ := strconv.ParseFloat(text, 64); n > float64(enforce.MaxCost) {
		return "; " + enforce.LargerCosts
	}
	return ""
}

// whole returns a whole number.
func (o *object) whole(where string, v gjson.Result, maximum uint64) uint64 {
	n, err := strconv.ParseUint(v.Raw, 10, 64)
	if f := v.Num; err != nil && v.Type == gjson.Number && f >= 0 && f < 1<<64 && f == math.Trunc(f) {
		n, err = uint64(f), nil // like 500.0, which many languages write
	}
	if err != nil || n > maximum {
		advice := ""
		if maximum == enforce.MaxCost {
			advice = costAdvice(v.Raw)
		}
		o.fail("%s: expected an integer from 0 to %d%s", where, maximum, advice)
	}
	return n
}

func (o *object) flag(name string) bool {
	v := o.fields[name]
	if v.Exists() && !v.IsBool() {
		o.fail("%s is %s: expected true or false", name, kindOf(v))
	}
	return v.Type == gjson.True
}

// request reads domain, descriptors and override.
func (o *object) request() enforce.Request {
	req := enforce.Request{Domain: o.text("domain", o.fields["domain"]), AnyOrder: true}
	if req.Domain == "" {
		o.fail(`domain is missing; add "domain": "DOMAIN"`)
	}
	list, _ := o.elements("descriptors")
	if len(list) == 0 {
		o.fail(`descriptors: expected a list of at least one object, like [{"user": "42"}]`)
	}
	entries := 0
	overrides := o.overrides(len(list))
	for i, v := range list {
		d := enforce.Descriptor{Entries: o.entries("descriptors["+strconv.Itoa(i)+"]", v), Override: overrides[i]}
		req.Descriptors, entries = append(req.Descriptors, d), entries+len(d.Entries)
	}
	if entries > maxEntries {
		o.fail("%d entries, at most %d are allowed", entries, maxEntries)
	}
	return req
}

// entries reads one descriptor.
func (o *object) entries(where string, v gjson.Result) (entries []rules.Entry) {
	members := o.members(where, v)
	if len(members) == 0 || members[0].name == "" {
		o.fail(`%s is empty or has an empty key: expected keys and values, like {"user": "42"}`, where)
	}
	for _, m := range members {
		if m.value.Type != gjson.String {
			o.fail("%s: the value of %.64q is %s: expected a string", where, m.name, kindOf(m.value))
		}
		entries = append(entries, rules.Entry{Key: m.name, Value: textOf(m.value)})
	}
	return entries
}
