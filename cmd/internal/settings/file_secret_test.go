package settings

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestASecretThatLooksLikeAReferenceIsNotShown(t *testing.T) {
	path := filepath.Join(t.TempDir(), "agent.yaml")
	if err := os.WriteFile(path, []byte("token: *hush\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	message := fmt.Sprint(new(Settings).applyFile(path))
	if strings.Contains(message, "hush") || !strings.Contains(message, "quotes") {
		t.Errorf("have %s", message)
	}
}
