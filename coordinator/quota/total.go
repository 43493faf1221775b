package quota

import (
	"cmp"
	"math"
	"strconv"
	"strings"
)

// Total is an exact sum of Tokens that may exceed MaxTokens, such as the bytes of a month. Its value is Tokens plus
// Carry whole tokens. Carry is 0 for any sum that Tokens can hold, and otherwise as small as it can be, so equal sums
// are equal values.
type Total struct {
	Tokens Tokens
	Carry  int64
}

// MaxCarry bounds Total.Carry. A total stops there, at about 10^18 tokens.
const MaxCarry = 1 << 60

// TotalOf returns a total with one amount.
func TotalOf(n Tokens) Total { return Total{Tokens: n}.normalized() }

// TotalOfFloat converts whole tokens with a fraction, as the billing API has them.
func TotalOfFloat(tokens float64) Total {
	whole, fraction := math.Modf(tokens)
	micro := Tokens(math.Round(fraction * float64(Token)))
	return Total{Tokens: micro, Carry: int64(whole)}.normalized()
}

// Add returns t + n.
func (t Total) Add(n Tokens) Total { return Total{Tokens: t.Tokens + n, Carry: t.Carry}.normalized() }

// Sub returns t - other. A negative result stops at -MaxTokens.
func (t Total) Sub(other Total) Total {
	return Total{Tokens: t.Tokens - other.Tokens, Carry: t.Carry - other.Carry}.normalized()
}

// Compare returns -1, 0 or 1, as cmp.Compare does.
func (t Total) Compare(other Total) int {
	return cmp.Or(cmp.Compare(t.Carry, other.Carry), cmp.Compare(t.Tokens, other.Tokens))
}

// IsZero reports whether the sum is 0.
func (t Total) IsZero() bool { return t == Total{} }

func (t Total) normalized() Total {
	const maxWhole = int64(MaxTokens / Token)
	whole := t.Tokens.Floor() + t.Carry
	fraction := t.Tokens - Tokens(t.Tokens.Floor())*Token
	if whole < -maxWhole-1 {
		return Total{Tokens: -MaxTokens}
	}
	kept := min(whole, maxWhole)
	if Tokens(kept)*Token+fraction > MaxTokens {
		kept--
	}
	return Total{Tokens: max(-MaxTokens, Tokens(kept)*Token+fraction), Carry: min(whole-kept, MaxCarry)}
}

// Float returns the sum in whole tokens. A whole sum is exact up to 2^53, about 9 × 10^15.
func (t Total) Float() float64 {
	if t.Carry == 0 {
		return float64(t.Tokens) / float64(Token)
	}
	return float64(t.Tokens.Floor()+t.Carry) + float64(t.Tokens%Token)/float64(Token)
}

// String prints the sum in whole tokens, with up to six decimals.
func (t Total) String() string {
	if t.Carry == 0 {
		return t.Tokens.String()
	}
	decimals := strings.TrimPrefix((t.Tokens % Token).String(), "0")
	return strconv.FormatInt(t.Tokens.Floor()+t.Carry, 10) + decimals
}

// MarshalJSON writes an exact decimal number.
func (t Total) MarshalJSON() ([]byte, error) { return []byte(t.String()), nil }
