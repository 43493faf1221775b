package agentapi

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestTheLogNamesEveryBannedClient(t *testing.T) {
	var keys []quota.Key
	for i := range 24 {
		keys = append(keys, quota.Key(fmt.Sprintf("api|user=%d#ban", i)))
	}
	var log strings.Builder
	logEach(slog.New(slog.NewTextHandler(&log, nil)), "banned", keys)
	if have := strings.Count(log.String(), "user="); have != len(keys) {
		t.Errorf("have %d of %d clients:\n%s", have, len(keys), &log)
	}
}
