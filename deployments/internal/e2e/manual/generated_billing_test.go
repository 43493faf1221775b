package manual

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

const (
	coordinatorOpenAPI = "../coordinator/internal/webapi/openapi.swagger.json"
	// billingNotes is the file in testdata with the examples, and the meanings that the OpenAPI document lacks.
	billingNotes = "billing-api.yaml"
)

// billingReference writes the reference of the coordinators' API.
type billingReference struct {
	t        *testing.T
	document openAPI
	// meanings holds those of billingNotes, and unused the keys of it that nothing has asked for yet.
	meanings, unused map[string]string
	// httpNames replaces the names of gRPC's methods and status codes with those of HTTP.
	httpNames *strings.Replacer
	// objects are the schemas that a table has linked to.
	objects []string
	// answers has the first route with each schema of an answer.
	answers map[string]string
}

// coordinatorAPISections describes each route of the coordinators' API, and then the objects that they share.
func coordinatorAPISections(t *testing.T, _ string) string {
	var notes struct {
		Rules    string
		Examples []apiExample
		Meanings map[string]string
	}
	harness.Must(t, yaml.Unmarshal([]byte(harness.Read(t, harness.Testdata(billingNotes))), &notes))
	document := readOpenAPI(t, coordinatorOpenAPI)
	for route := range document.at("paths").entries() {
		if !slices.ContainsFunc(notes.Examples, func(e apiExample) bool { return e.Path == route }) {
			t.Errorf("add an example of %s to testdata/%s", route, billingNotes)
		}
	}
	r := &billingReference{
		t: t, document: document, httpNames: httpNames(document), answers: map[string]string{},
		meanings: notes.Meanings, unused: maps.Clone(notes.Meanings),
	}
	server := startExampleServer(t, notes.Rules)
	var sections strings.Builder
	for _, example := range notes.Examples {
		server.call(t, example)
		sections.WriteString(r.routeSection(example))
	}
	sections.WriteString(r.objectSections())
	for key := range r.unused {
		t.Errorf("testdata/%s: the API has no %s; remove or rename it", billingNotes, key)
	}
	return sections.String()
}

func httpNames(document openAPI) *strings.Replacer {
	pairs := []string{"ABORTED", "a 409", "ALREADY_EXISTS", "a 409", "OUT_OF_RANGE", "a 400"}
	for route, methods := range document.at("paths").entries() {
		for _, operation := range methods.entries() {
			pairs = append(pairs, operation.text("operationId"), route)
		}
	}
	return strings.NewReplacer(pairs...)
}

func (r *billingReference) routeSection(example apiExample) string {
	operation := r.document.at("paths", example.Path, strings.ToLower(example.method()))
	id := operation.text("operationId")
	section := fmt.Sprintf("### %s %s\n\n%s\n\n%s\n\n",
		example.method(), example.Path, r.meaning(id, operation.text("summary")), example.markdown())
	if example.Body == "" {
		section += r.queryTable(operation)
	} else {
		section += r.fieldsTable(requestField, schemaName(operation.at("parameters").items()[0].at("schema")))
	}
	answer := schemaName(operation.at("responses", "200", "schema"))
	if earlier, ok := r.answers[answer]; ok {
		return section + "The answer is that of " + asCode(earlier) + ".\n\n"
	}
	r.answers[answer] = example.Path
	if comment := commentOf(r.document.at("definitions", answer)); comment != "" {
		section += r.meaning(answer, comment) + "\n\n"
	}
	return section + r.fieldsTable("field of the answer", answer)
}

// objectSections describes the objects that the tables link to, in alphabetical order.
func (r *billingReference) objectSections() string {
	var sections []string
	for i := 0; i < len(r.objects); i++ { // an object's table can link to further ones
		name := r.objects[i]
		meaning := r.meaning(name, commentOf(r.document.at("definitions", name)))
		sections = append(sections, fmt.Sprintf("#### %s\n\n%s\n\n%s", name, meaning, r.fieldsTable("field", name)))
	}
	slices.Sort(sections)
	return "### Objects in requests and answers\n\n" + strings.Join(sections, "")
}

func (r *billingReference) queryTable(operation openAPI) string {
	var rows [][]string
	for _, p := range operation.at("parameters").items() {
		name, isMap := strings.CutSuffix(p.text("name"), "[string]")
		meaning := r.meaning(operation.text("operationId")+"."+name, commentOf(p))
		if isMap {
			name += "[KEY]"
		}
		rows = append(rows, []string{asCode(name), r.typeOf(p), meaning})
	}
	return markdownTable([]string{"query parameter", "type", "meaning"}, rows)
}

const requestField = "field of the request"

// fieldsTable explains the fields of a request in full. Of all others, it says only what they are.
func (r *billingReference) fieldsTable(title, schema string) string {
	var rows [][]string
	for name, field := range r.document.at("definitions", schema, "properties").entries() {
		meaning := r.meaning(schema+"."+name, commentOf(field))
		if title != requestField {
			meaning = firstSentence(meaning)
		}
		rows = append(rows, []string{asCode(name), r.typeOf(field), meaning})
	}
	return markdownTable([]string{title, "type", "meaning"}, rows)
}

// typeOf returns the type of a field. That of an object is a link to its section.
func (r *billingReference) typeOf(field openAPI) string {
	switch {
	case field.text("$ref") != "":
		name := schemaName(field)
		if !slices.Contains(r.objects, name) {
			r.objects = append(r.objects, name)
		}
		return fmt.Sprintf("[%s](#%s)", name, strings.ToLower(name))
	case field.text("type") == "array":
		return "array of " + r.typeOf(field.at("items"))
	case field.text("format") == "date-time":
		return "time"
	case field.text("type") == "string" && strings.HasSuffix(field.text("format"), "int64"):
		return "integer in a string"
	default:
		return field.text("type")
	}
}

// protoName matches the name of a message, a method or a status code.
var protoName = regexp.MustCompile(`\b(?:[A-Z][a-z]+){2,}\b|\b[A-Z_]{6,}\b`)

// meaning returns what the page says of a key like "Customer.limit": its text in billingNotes, or else its comment as
// plain prose.
func (r *billingReference) meaning(key, comment string) string {
	if text, ok := r.meanings[key]; ok {
		delete(r.unused, key)
		return text
	}
	name := key[strings.LastIndex(key, ".")+1:]
	text := asProse(r.httpNames.Replace(withoutName(name, comment)))
	if text == "" || protoName.MatchString(text) {
		r.t.Errorf("%s has no comment that a caller can read (%q); add one to proto/ or testdata/%s", key, text, billingNotes)
	}
	return text
}

// withoutName turns a comment in Go's style, like "page is the cursor", into "The cursor".
func withoutName(name, comment string) string {
	subject := regexp.MustCompile(`^` + regexp.QuoteMeta(name) + ` (?:is |are )?`).FindString(comment)
	if subject == "" {
		return comment
	}
	rest := comment[len(subject):]
	return strings.ToUpper(rest[:1]) + rest[1:]
}

// commentOf returns the comment of a schema, a field or a parameter, and not that of a schema to which it refers.
func commentOf(o openAPI) string {
	own := map[string]string{}
	for key, value := range o.entries() {
		own[key] = value.text()
	}
	return cmp.Or(own["description"], own["title"])
}

func schemaName(reference openAPI) string { return path.Base(reference.text("$ref")) }
