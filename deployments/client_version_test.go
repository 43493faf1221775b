package deployments

import (
	"regexp"
	"strings"
	"testing"
)

// A release takes the version of its binaries and charts from the tag, but packs the clients as they are.
// So their manifests and install URLs must name the next release.
func TestClientsHaveTheVersionOfTheNextRelease(t *testing.T) {
	declared := regexp.MustCompile(`"version": "(.+)"`).FindStringSubmatch(readPage(t, "clients/node/package.json").text)
	if declared == nil {
		t.Fatal("clients/node/package.json has no version")
	}
	version := declared[1]
	if strings.Contains(readPage(t, "../CHANGELOG.md").text, "\n## "+version+" (commit ") {
		t.Errorf("the clients have version %s, which is already released; raise it", version)
	}
	url := "/releases/download/v" + version + "/quorate-client-" + version + ".tgz"
	for path, want := range map[string]string{
		"clients/python/pyproject.toml": `version = "` + version + `"`,
		"clients/node/README.md":        url,
		"../docs/clients.md":            url,
	} {
		if !strings.Contains(readPage(t, path).text, want) {
			t.Errorf("%s lacks %s", path, want)
		}
	}
}
