//go:build clients

package manual

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// saveWebhooks runs a receiver with the secret that the reference gives for quorate-dev. It writes its URL to the file
// webhook.url, and each event to ID.webhook.
func saveWebhooks(t *testing.T, dir string) {
	t.Helper()
	secret := regexp.MustCompile(`whsec_\w+`).FindString(readPage(t, "../docs/reference/commands.md").text)
	url := harness.ReceiveWebhooks(t, secret, func(id string, body []byte) int {
		if err := os.WriteFile(filepath.Join(dir, id+".webhook"), body, 0o600); err != nil {
			t.Error(err)
		}
		return http.StatusOK
	})
	harness.Write(t, dir, "webhook.url", url)
}

// checkWebhooks looks for Initech's warning, and for the invoices of the page and of twoMoreInvoices.
func checkWebhooks(t *testing.T, dir string) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, "*.webhook"))
	harness.Must(t, err)
	var have []string
	for _, file := range files {
		var e struct {
			Type, Budget, Plan string
			Keys               map[string]string
			Threshold, Overage float64
		}
		harness.Must(t, json.Unmarshal([]byte(harness.Read(t, file)), &e))
		switch e.Type {
		case "threshold.reached":
			have = append(have, fmt.Sprintf("%s has used %v %% of %s", e.Keys["org"], e.Threshold, e.Budget))
		case "period.ended":
			have = append(have, fmt.Sprintf("%s on %s owes %v %s", e.Keys["org"], e.Plan, e.Overage, e.Budget))
		}
	}
	for _, want := range []string{
		"initech has used 80 % of tokens",
		"initech on free owes 0 tokens",
		"globex on pro owes 7000 tokens",
		"globex on pro owes 0 tokens",
	} {
		if !slices.Contains(have, want) {
			t.Errorf("no webhook says that %s; they say %q", want, have)
		}
	}
}
