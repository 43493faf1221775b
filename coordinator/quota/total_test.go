package quota

import (
	"math/big"
	"testing"

	"pgregory.net/rapid"
)

func TestTotalsAddLikeBigNumbers(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		carry := rapid.SampledFrom([]int64{0, 1, 1e15}).Draw(t, "whole tokens")
		total := TotalOfFloat(float64(carry))
		if total.Float() != float64(carry) {
			t.Fatalf("%d are %v", carry, total.Float())
		}
		want := new(big.Rat).SetInt64(carry)
		for _, n := range rapid.SliceOf(rapid.Int64Range(-int64(MaxTokens), int64(MaxTokens))).Draw(t, "amounts") {
			if total.Carry == 0 && total.Tokens+Tokens(n) < -MaxTokens {
				continue
			}
			next := total.Add(Tokens(n))
			want.Add(want, big.NewRat(n, int64(Token)))
			if have, _ := new(big.Rat).SetString(next.String()); have.Cmp(want) != 0 {
				t.Fatalf("%v + %v is %v", total, Tokens(n), next)
			}
			if next.Sub(total) != TotalOf(Tokens(n)) || next.Compare(total) != TotalOf(Tokens(n)).Compare(Total{}) {
				t.Fatalf("%+v and %+v do not differ by %v", next, total, Tokens(n))
			}
			total = next
		}
	})
}
