package redisbucket

import (
	"strings"
	"testing"
)

// Up to its ?, this password looks like a port.
func TestAPasswordWithAQuestionMarkIsNotShown(t *testing.T) {
	_, err := parseSingle("redis://ann:12?hush@127.0.0.1:6379")
	if err == nil || strings.Contains(err.Error(), "hush") || !strings.Contains(err.Error(), "%3F") {
		t.Errorf("have %v", err)
	}
}
