package webapi

import (
	"net/url"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"
)

func TestTheDocumentIsValidOpenAPI3(t *testing.T) {
	text, err := openAPI()
	if err != nil {
		t.Fatal(err)
	}
	document, err := openapi3.NewLoader().LoadFromData(text)
	if err != nil {
		t.Fatal(err)
	}
	if err := document.Validate(t.Context()); err != nil {
		t.Error(err)
	}
	for route, path := range document.Paths.Map() {
		if path.Get != nil && queries[route] == nil {
			t.Errorf("%s is missing in queries, so nothing checks its parameters or reads its maps", route)
		}
	}
	keys := document.Paths.Value("/v1/customers/get").Get.Parameters.GetByInAndName("query", "keys")
	if keys == nil || !keys.Schema.Value.Type.Is("array") {
		t.Errorf("the parameter keys is %+v", keys)
	}
}

func TestAMapInAQueryCanBeAListOfPairs(t *testing.T) {
	for query, want := range map[string]string{
		"keys=org%3Dacme&keys=user%3Da%3Db&domain=d": "domain=d&keys%5Borg%5D=acme&keys%5Buser%5D=a%3Db",
		"keys[org]=a%2Bb+c":                          "keys%5Borg%5D=a%2Bb+c",
		"keys=acme":                                  "",
		"keys=%3Dacme":                               "",
		"keys[org]=%zz":                              "",
	} {
		u := &url.URL{Path: "/v1/customers/get", RawQuery: query}
		if err := expandPairs(u); (err != nil) != (want == "") || err == nil && u.RawQuery != want {
			t.Errorf("%s: have %s, %v; want %q", query, u.RawQuery, err, want)
		}
	}
}
