package leaderconn

import (
	"slices"
	"testing"
)

func TestARoundTriesANamedLeaderNextAndNobodyTwice(t *testing.T) {
	names := map[string]string{"a": "c", "c": "a", "b": ""} // a and c each take the other for the leader
	round := NewRound("", "a", "b", "c", "d")
	var have []string
	for address, ok := round.Next(); ok; address, ok = round.Next() {
		have = append(have, address)
		round.Redirect(names[address])
	}
	if want := []string{"a", "c", "b", "d"}; !slices.Equal(have, want) {
		t.Errorf("have %v, want %v", have, want)
	}
}
