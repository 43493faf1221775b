package harness

import (
	"testing"
	"time"
)

// Patience bounds every wait. Nothing takes so long, not on a busy machine either.
const Patience = 3 * time.Minute

// Retry calls try until it succeeds, and returns its last error after Patience.
func Retry(try func() error) error {
	deadline := time.Now().Add(Patience)
	for {
		err := try()
		if err == nil || time.Now().After(deadline) {
			return err
		}
		time.Sleep(50 * time.Millisecond)
	}
}

// Await calls try until it succeeds, and ends the test if it does not. what is the condition, in words.
func Await(t testing.TB, what string, try func() error) {
	t.Helper()
	if err := Retry(try); err != nil {
		t.Fatalf("waiting until %s: %v", what, err)
	}
}

// Must ends the test at an error.
func Must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
