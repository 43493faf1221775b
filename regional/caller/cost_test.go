package caller

import (
	"context"
	"errors"
	"math"
	"testing"

	"github.com/quorate/quorate/regional/enforce"
)

func TestACostThatDoesNotFitDoesNotFailOpen(t *testing.T) {
	gate, err := New(Config[string]{
		Decide: func(context.Context, enforce.Request) (enforce.Decision, error) {
			return enforce.Decision{}, enforce.ErrCost
		},
		Domain: "api", OnFailure: Admit, Cost: func(string) uint64 { return math.MaxUint64 },
		Descriptors: [][]Key[string]{{{
			Name: "user", Missing: Refuse, Value: func(user string) (string, error) { return user, nil },
		}}},
	})
	if err != nil {
		t.Fatal(err)
	}
	_, err = gate.Ask(t.Context(), "ann")
	if _, refused := errors.AsType[*RefusedError](err); !refused || !errors.Is(err, enforce.ErrCost) {
		t.Errorf("have %v", err)
	}
}
