package agentloop

import (
	"fmt"
	"testing"
)

func FuzzEntriesAreReadAsWritten(f *testing.F) {
	f.Add("eu-1", 3, int64(1_800_000_000_000_000), "")
	f.Add("a \"name\" 7 \xff\n", 120, int64(0), " a field of a later release")
	f.Fuzz(func(t *testing.T, agent string, promise int, now int64, appended string) {
		parseEntry(appended) // no text may make it panic
		entry := fmt.Sprintf(entryFormat, agent, promise, now) + appended
		haveAgent, havePromise, ok := parseEntry(entry)
		if !ok || haveAgent != agent || havePromise != promise {
			t.Errorf("%s: have %q, %d, %v", entry, haveAgent, havePromise, ok)
		}
	})
}

func TestDamagedEntriesAreRefused(t *testing.T) {
	for _, entry := range []string{``, `eu-1 2 3`, `"eu-1 2 3`, `"eu-1"`, `"eu-1" 2`, `"eu-1" two 3`} {
		if _, _, ok := parseEntry(entry); ok {
			t.Errorf("%s is accepted", entry)
		}
	}
}
