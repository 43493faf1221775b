package manual

import (
	"cmp"
	"iter"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

const agentOpenAPI = "../regional/internal/httpapi/openapi.yaml"

// routesTable lists the routes of the agent's HTTP port.
func routesTable(t *testing.T, _ string) string {
	var rows [][]string
	for path, methods := range readOpenAPI(t, agentOpenAPI).at("paths").entries() {
		for method, operation := range methods.entries() {
			rows = append(rows, []string{strings.ToUpper(method), asCode(path), operation.prose("summary")})
		}
	}
	return markdownTable([]string{"method", "route", "purpose"}, rows)
}

// operationSection describes an operation of the agent, like "post /v1/check".
func operationSection(t *testing.T, argument string) string {
	method, path, _ := strings.Cut(argument, " ")
	operation := readOpenAPI(t, agentOpenAPI).at("paths", path, method)
	section := operation.prose("description") + "\n\n" + parametersTable(operation)
	body := operation.at("requestBody", "content", "application/json", "schema")
	section += fieldsTable(body)
	for _, alternative := range body.at("oneOf").items() {
		section += alternative.prose("description") + "\n\n" + fieldsTable(alternative)
	}
	var statuses [][]string
	for status, response := range operation.at("responses").entries() {
		statuses = append(statuses, []string{strings.Replace(status, "default", "other", 1), response.prose("description")})
	}
	return section + markdownTable([]string{"status", "meaning"}, statuses)
}

// queryParameters lists only the parameters of an operation of the agent, like "get /v1/check".
func queryParameters(t *testing.T, argument string) string {
	method, path, _ := strings.Cut(argument, " ")
	return parametersTable(readOpenAPI(t, agentOpenAPI).at("paths", path, method))
}

// schemaTable lists the fields of one of the agent's schemas.
func schemaTable(t *testing.T, name string) string {
	return fieldsTable(readOpenAPI(t, agentOpenAPI).at("components", "schemas", name))
}

// headersTable lists the headers of the answers to a check.
func headersTable(t *testing.T, _ string) string {
	responses := readOpenAPI(t, agentOpenAPI).at("paths", "/v1/check", "post", "responses")
	var rows [][]string
	listed := map[string]bool{}
	for _, status := range []string{"429", "200"} {
		for name, header := range responses.at(status, "headers").entries() {
			if !listed[name] {
				rows = append(rows, []string{asCode(name), header.prose("description")})
			}
			listed[name] = true
		}
	}
	return markdownTable([]string{"header", "meaning"}, rows)
}

func parametersTable(operation openAPI) string {
	var rows [][]string
	for _, p := range operation.at("parameters").items() {
		meaning := cmp.Or(p.prose("description"), p.at("schema").prose("description"))
		if p.text("required") == "true" {
			meaning = "Required. " + meaning
		}
		name := p.text("name")
		if p.text("explode") == "true" { // the caller chooses the names
			name = "KEY=VALUE"
		}
		rows = append(rows, []string{asCode(name), p.text("in"), meaning})
	}
	return markdownTable([]string{"parameter", "in", "meaning"}, rows)
}

func fieldsTable(schema openAPI) string {
	// Only in a request, which admits no other fields, is it news that a field is required.
	isRequest := schema.text("additionalProperties") == "false"
	var rows [][]string
	for name, field := range schema.at("properties").entries() {
		meaning := field.prose("description")
		isRequired := slices.ContainsFunc(schema.at("required").items(), func(o openAPI) bool { return o.text() == name })
		if isRequest && isRequired {
			meaning = "Required. " + meaning
		}
		rows = append(rows, []string{asCode(name), typeName(field), meaning})
	}
	return markdownTable([]string{"field", "type", "meaning"}, rows)
}

func typeName(schema openAPI) string {
	var alternatives []string
	for _, alternative := range schema.at("oneOf").items() {
		alternatives = append(alternatives, typeName(alternative))
	}
	return cmp.Or(schema.text("type"), strings.Join(alternatives, " or "))
}

// openAPI is a part of an OpenAPI document, in the order in which it is written. A part that is missing has no node.
type openAPI struct{ node, root *yaml.Node }

func readOpenAPI(t *testing.T, path string) openAPI {
	t.Helper()
	var document yaml.Node
	harness.Must(t, yaml.Unmarshal([]byte(harness.Read(t, path)), &document))
	return openAPI{document.Content[0], document.Content[0]}
}

// items returns the elements of a list, or the keys and values of an object in turn.
func (o openAPI) items() (all []openAPI) {
	if o.node == nil {
		return nil
	}
	for _, n := range o.node.Content {
		all = append(all, openAPI{cmp.Or(n.Alias, n), o.root})
	}
	return all
}

func (o openAPI) entries() iter.Seq2[string, openAPI] {
	return func(yield func(string, openAPI) bool) {
		for pair := range slices.Chunk(o.items(), 2) {
			if !yield(pair[0].text(), pair[1]) {
				return
			}
		}
	}
}

// at follows a path of keys. What an object does not have comes from its $ref.
func (o openAPI) at(path ...string) openAPI {
	if len(path) == 0 {
		return o
	}
	var referenced openAPI
	for key, value := range o.entries() {
		switch key {
		case path[0]:
			return value.at(path[1:]...)
		case "$ref":
			referenced = openAPI{o.root, o.root}.at(strings.Split(value.text(), "/")[1:]...).at(path...)
		}
	}
	return referenced
}

func (o openAPI) text(path ...string) string {
	if n := o.at(path...).node; n != nil {
		return n.Value
	}
	return ""
}

func (o openAPI) prose(key string) string { return asProse(o.text(key)) }
