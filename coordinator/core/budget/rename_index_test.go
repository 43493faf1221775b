package budget

import "testing"

func TestAMemoComputesOnceAndStaysBounded(t *testing.T) {
	var m memo[int, int]
	calls := 0
	double := func(n int) int {
		calls++
		return 2 * n
	}
	const keys = maxMemo + 10
	for i := range 2 * keys {
		if have := m.get(i/2, double); have != i/2*2 {
			t.Fatalf("have %d for %d", have, i/2)
		}
	}
	if calls != keys || len(m.results) > maxMemo {
		t.Errorf("%d keys took %d calls, and %d are kept", keys, calls, len(m.results))
	}
}
