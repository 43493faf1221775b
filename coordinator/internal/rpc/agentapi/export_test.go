package agentapi

import (
	"testing"

	"go.uber.org/goleak"
)

// These are for the tests that need a server, and so are in package agentapi_test.
const (
	MaxDryRunBytes = maxDryRunBytes
	UnknownLate    = unknownLate
	UnknownTooLong = unknownTooLong
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// Count returns the number of open streams.
func (s *Streams) Count() int { return s.count() }

// Regions returns the number of regions with streams.
func (s *Streams) Regions() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.inRegion)
}

// Fill opens as many streams as a region may have.
func (s *Streams) Fill(t *testing.T, region string) {
	t.Helper()
	for range maxStreams {
		st := &stream{cancel: func(error) {}}
		s.add(st)
		if err := s.join(st, region); err != nil {
			t.Fatal(err)
		}
	}
}
