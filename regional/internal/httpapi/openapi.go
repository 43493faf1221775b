package httpapi

import (
	_ "embed"
	"fmt"
	"net/http"
	"sync"

	"go.yaml.in/yaml/v3"
)

//go:embed openapi.yaml
var openAPIText []byte

// openAPI returns the description of the front end, as values for JSON.
var openAPI = sync.OnceValues(func() (document map[string]any, err error) {
	err = yaml.Unmarshal(openAPIText, &document)
	return document, err
})

func describe(w http.ResponseWriter, _ *http.Request) {
	document, err := openAPI()
	if err != nil {
		fail(w, fmt.Errorf("read openapi.yaml: %w", err))
		return
	}
	writeJSON(w, document)
}
