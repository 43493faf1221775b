package main

import (
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestALargeEditGetsMoreTime(t *testing.T) {
	given := &tool{Timeout: 5 * time.Second}
	for size, want := range map[int]time.Duration{100: 30 * time.Second, 1 << 20: 50 * time.Second} {
		file := quota.Source{Text: strings.Repeat("#", size)}
		if have := given.patientWith(ruleEdit{sources: []quota.Source{file, file}}).Timeout; have != want {
			t.Errorf("two files of %d bytes: have %s, want %s", size, have, want)
		}
	}
}
