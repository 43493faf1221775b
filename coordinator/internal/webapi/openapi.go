package webapi

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync"

	"github.com/getkin/kin-openapi/openapi2"
	"github.com/getkin/kin-openapi/openapi2conv"
	"github.com/getkin/kin-openapi/openapi3"
)

// swagger is what `make proto` generates. The generator of OpenAPI 3 cannot read proto/http.yaml.
//
//go:embed openapi.swagger.json
var swagger []byte

// openAPI returns swagger as OpenAPI 3.
var openAPI = sync.OnceValues(func() ([]byte, error) {
	var old openapi2.T
	if err := json.Unmarshal(swagger, &old); err != nil {
		return nil, err
	}
	document, err := openapi2conv.ToV3(&old)
	if err != nil {
		return nil, err
	}
	for _, path := range document.Paths.Map() {
		for _, operation := range path.Operations() {
			for _, p := range operation.Parameters {
				asPairs(p.Value)
			}
		}
	}
	return json.MarshalIndent(document, "", "  ")
})

// asPairs describes a map in a query as a list of NAME=VALUE. Generated clients would send the name keys[string] as
// it stands, and few know the style deepObject.
func asPairs(p *openapi3.Parameter) {
	name, isMap := strings.CutSuffix(p.Name, "[string]")
	if !isMap {
		return
	}
	p.Name = name
	p.Description += "\n\nEach element is NAME=VALUE, like customer=ann."
	p.Schema = openapi3.NewArraySchema().WithItems(openapi3.NewStringSchema()).NewRef()
}

func serveOpenAPI(w http.ResponseWriter, _ *http.Request, _ map[string]string) {
	document, err := openAPI()
	if err != nil {
		http.Error(w, fmt.Sprintf("convert openapi.swagger.json: %v", err), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	_, _ = w.Write(document) // the caller has left
}
