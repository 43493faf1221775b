package httpapi

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/internal/once"
	"github.com/quorate/quorate/regional/internal/problem"
	"github.com/quorate/quorate/regional/internal/shed"
	"github.com/quorate/quorate/regional/internal/waiting"
)

// part is a part of the served document.
type part struct {
	t           *testing.T
	root, value any
}

func served(t *testing.T) part {
	var root any
	r := ask(handler(admitted, nil), http.MethodGet, "/openapi.json", "")
	if err := json.NewDecoder(r.Body).Decode(&root); err != nil || r.StatusCode != http.StatusOK {
		t.Fatalf("have %d, %v", r.StatusCode, err)
	}
	return part{t, root, root}
}

// at follows names, and references on the way.
func (p part) at(names ...string) part {
	p.t.Helper()
	for _, name := range names {
		if p.value = p.object()[name]; p.value == nil {
			p.t.Fatalf("the document has no %s of %q", name, names)
		}
		if ref, ok := p.object()["$ref"].(string); ok {
			p = part{p.t, p.root, p.root}.at(strings.Split(ref, "/")[1:]...)
		}
	}
	return p
}

func (p part) object() map[string]any {
	o, _ := p.value.(map[string]any)
	return o
}

// names returns the names of an object, or the elements of a list.
func (p part) names() []string {
	names := slices.Collect(maps.Keys(p.object()))
	list, _ := p.value.([]any)
	for _, v := range list {
		names = append(names, fmt.Sprint(v))
	}
	return names
}

func sameSet(t *testing.T, what string, document, code []string) {
	t.Helper()
	set := func(all []string) []string { return slices.Compact(slices.Sorted(slices.Values(all))) }
	if document, code = set(document), set(code); !slices.Equal(document, code) {
		t.Errorf("%s:\nopenapi.yaml has %q\nthe code has     %q", what, document, code)
	}
}

// inCode returns what the group of a pattern matches in some files.
func inCode(t *testing.T, pattern string, files ...string) (found []string) {
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(string(text), -1) {
			found = append(found, m[1])
		}
	}
	return found
}

func jsonTypeOf(t reflect.Type) string {
	switch kind := t.Kind(); {
	case kind == reflect.Pointer:
		return jsonTypeOf(t.Elem())
	case kind == reflect.Bool:
		return "boolean"
	case kind == reflect.Slice:
		return "array"
	case kind >= reflect.Int && kind <= reflect.Uint64:
		return "integer"
	}
	return t.Kind().String()
}

func TestOpenAPIHasEveryFieldOfTheAnswers(t *testing.T) {
	schemas := served(t).at("components", "schemas")
	for name, typ := range map[string]reflect.Type{
		"Allowed": reflect.TypeFor[Allowed](), "Settled": reflect.TypeFor[Settled](), "Denial": reflect.TypeFor[problem.Problem](),
	} {
		var document, code, always []string
		for _, field := range schemas.at(name, "properties").names() {
			property := schemas.at(name, "properties", field)
			property.at("description")
			document = append(document, fmt.Sprint(field, " ", property.at("type").value))
		}
		for f := range typ.Fields() {
			field, optional := strings.CutSuffix(f.Tag.Get("json"), ",omitempty")
			if code = append(code, field+" "+jsonTypeOf(f.Type)); !optional {
				always = append(always, field)
			}
		}
		if name == "Denial" { // other problems lack them
			always = append(always, "type", "retry_after_s")
		}
		sameSet(t, name, document, code)
		sameSet(t, "required of "+name, schemas.at(name, "required").names(), always)
	}
	var failure map[string]any
	if err := json.Unmarshal(post(newRecorder(), "/v1/check", "{}").Body.Bytes(), &failure); err != nil {
		t.Fatal(err)
	}
	refused := httptest.NewRecorder()
	fail(refused, shed.ErrOverloaded)
	if err := json.Unmarshal(refused.Body.Bytes(), &failure); err != nil { // it adds its fields
		t.Fatal(err)
	}
	sameSet(t, "Error", schemas.at("Error", "properties").names(), slices.Collect(maps.Keys(failure)))
}

func TestOpenAPIHasEveryName(t *testing.T) {
	d := served(t)
	schemas, paths := d.at("components", "schemas"), d.at("paths")
	reasons := inCode(t, `(?m)^\t\w+ +Reason = "(\w+)"`, "../../enforce/decision.go")
	var scopes, parameters, fields []string
	for _, r := range reasons {
		scopes = append(scopes, strings.Fields(enforce.Reason(r).Scope())...)
	}
	for _, p := range paths.at("/v1/check", "get", "parameters").value.([]any) {
		if p := p.(map[string]any); p["in"] == "query" && p["name"] != "entries" {
			parameters = append(parameters, p["name"].(string))
		}
	}
	for _, status := range []string{"200", "429"} {
		fields = append(fields, paths.at("/v1/check", "post", "responses", status, "headers").names()...)
	}
	denial := schemas.at("Denial", "properties")
	sameSet(t, "routes", paths.names(), inCode(t, `mux\.Handle\w*\("(?:[A-Z]+ )?(/[^"]*)"`, "server.go"))
	sameSet(t, "parameters", parameters, inCode(t, `(?m)^\t\tcase "(\w+)":`, "check.go"))
	sameSet(t, "fields of a check", schemas.at("Check", "properties").names(), checkFields)
	sameSet(t, "fields of a settlement", append(schemas.at("SettleReservation", "properties").names(), schemas.at("SettleEstimate", "properties").names()...), settleFields)
	sameSet(t, "header fields", fields,
		append(inCode(t, `(?m)^\t\w+ += "([A-Z][\w-]+)"`, "../../headers/headers.go"), warning, unmatchedField))
	sameSet(t, "reasons", schemas.at("Reason", "examples").names(), reasons)
	sameSet(t, "sources", denial.at("source", "examples").names(),
		inCode(t, `Source = "(\w+)"`, "../../enforce/decision.go"))
	sameSet(t, "scopes", denial.at("scope", "examples").names(), scopes)
	sameSet(t, "types", denial.at("type", "examples").names(), inCode(t, `= "(https://[^"]+)"`, "../problem/problem.go"))
	sameSet(t, "outcomes", schemas.at("Settled", "properties", "outcome", "examples").names(),
		inCode(t, `outcome\w+ += "(\w+)"`, "settle.go"))
}

func TestOpenAPIHasEveryStatusAndLimit(t *testing.T) {
	d := served(t)
	check, settle, schemas := d.at("paths", "/v1/check", "post"), d.at("paths", "/v1/settle", "post"), d.at("components", "schemas")
	code := []string{"200", "default"}
	for _, err := range []error{ErrBadRequest, enforce.ErrGiveBack, enforce.ErrNoConfig, errOtherRegion, once.ErrDifferent, once.ErrFull, once.ErrDeferred} {
		code = append(code, strconv.Itoa(post(handler(admitted, err), "/v1/settle?domain=d&a=1&estimate=1&actual=2", "").Code))
	}
	sameSet(t, "statuses of /v1/settle", settle.at("responses").names(), code)
	for limit, says := range map[int]part{
		maxEntries:                  schemas.at("Descriptors", "description"),
		maxReservation:              schemas.at("Reservation", "maxLength"),
		maxBodyBytes:                check.at("requestBody", "description"),
		maxKeyBytes:                 settle.at("parameters"),
		int(maxWait.Milliseconds()): schemas.at("Check", "properties", "wait_ms", "maximum"),
		waiting.Places:              schemas.at("Check", "properties", "wait_ms", "description"),
		int(once.Life.Hours()):      settle.at("description"),
	} {
		if !regexp.MustCompile(fmt.Sprintf(`\b%d\b`, limit)).MatchString(fmt.Sprint(says.value)) {
			t.Errorf("the limit is %d, and the document says: %v", limit, says.value)
		}
	}
}
