package redisbucket

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

func TestALineThatHasLostPerKeyAllowancesIsReset(t *testing.T) {
	t.Parallel()
	s := openAt(t, shared.URL(), nil)
	lines, keys := s.Budgets(), in(7, 2)
	spent, other := keys[0], keys[1]
	table := usage.Table{
		Defaults:   []usage.Allowance{{Name: "c", Tokens: 10}},
		Exceptions: []usage.Allowance{{Name: string(spent), Tokens: 0}},
	}
	giveTable := func() {
		t.Helper()
		batches, _, err := lines.Seal(t.Context(), usage.Only(7), 0, 5)
		if err != nil || len(batches) != 1 || batches[0].Prev != 0 {
			t.Fatalf("the line does not ask for its table: %+v, %v", batches, err)
		}
		repeat(t, func() error {
			return lines.Apply(t.Context(), []usage.Answer{{Shard: 7, To: 5, Last: 2, Table: table}})
		})
	}
	giveTable()
	mustTake(t, lines, spend(other, 4))
	if _, err := shared.Do("DEL", s.budgets.line(7).head+":exceptions"); err != nil {
		t.Fatal(err)
	}
	if v := mustTake(t, lines, spend(spent, 1))[0]; v.Fits || !v.Unready {
		t.Errorf("the spent customer has %+v", v)
	}
	if net := book(t, lines); net[other] != 4 {
		t.Errorf("%v is booked, want 4", net)
	}
	giveTable()
	spentHeadroom := headroomOf(t, lines, spent)
	otherHeadroom := headroomOf(t, lines, other)
	if spentHeadroom != 0 || otherHeadroom != 10 {
		t.Errorf("the rooms are %d and %d, want 0 and 10", spentHeadroom, otherHeadroom)
	}
}

func TestALongAnswerComesInParts(t *testing.T) {
	t.Parallel()
	s := openAt(t, shared.URL(), nil)
	lines, shard := s.Budgets(), usage.ShardOf("a")
	a := usage.Answer{Shard: shard, To: 5, Last: 2}
	key := func(i int) quota.Key { return quota.Key(fmt.Sprint("a#", i)) }
	for i := range 3 * partItems {
		a.Table.Exceptions = append(a.Table.Exceptions, usage.Allowance{Name: string(key(i)), Tokens: 7})
		a.Hints = append(a.Hints, usage.Hint{Key: key(i), Used: 3, Lasts: day, Next: day})
	}
	if _, _, err := lines.Seal(t.Context(), usage.Only(shard), 0, a.To); err != nil {
		t.Fatal(err)
	}

	rest := a
	first := []usage.Answer{*cutPart(&rest)}
	words := len(s.budgets.applyCall(first, false).words)
	if err := s.budgets.sendAnswers(t.Context(), first, false, time.Time{}); err != nil || words >= 4000 {
		t.Fatalf("a part of %d words: %v", words, err)
	}
	if v := mustTake(t, lines, spend(key(0), 1))[0]; v.Fits || !v.Unready {
		t.Errorf("with a part of its table, the line says %+v", v)
	}

	repeat(t, func() error { return lines.Apply(t.Context(), []usage.Answer{a}) })
	for _, i := range []int{0, partItems, 3*partItems - 1} {
		if v := mustTake(t, lines, spend(key(i), 1))[0]; !v.Fits || v.Room != 6 || v.Used != 4 {
			t.Errorf("%s has %+v", key(i), v)
		}
	}
	if v := mustTake(t, lines, spend("a#other", 1))[0]; v.Unready {
		t.Error("the line has counted its exceptions wrongly")
	}
}

// A sweep under light load answers many lines, each with a hint or two.
func TestShortAnswersShareACall(t *testing.T) {
	t.Parallel()
	r := redistest.Run(t)
	var log bytes.Buffer
	s := openAt(t, r.URL(), logInto(&log))
	lines := s.Budgets()
	giveTables(t, lines, 10)
	if _, _, err := lines.Seal(t.Context(), usage.All, usage.All, 5); err != nil {
		t.Fatal(err)
	}
	const stale, corrupt = 3, 4
	do(t, s, "SET", s.budgets.line(corrupt).head, "x")
	var answers []usage.Answer
	for shard := range usage.Shards {
		a := usage.Answer{Shard: shard, To: 5, Last: 5}
		for _, k := range in(shard, 2) {
			a.Hints = append(a.Hints, usage.Hint{Key: k, Used: quota.Tokens(shard), Lasts: day, Next: day})
		}
		answers = append(answers, a)
	}
	answers[stale].To = 4

	before := executed(t, r)["evalsha"]
	if err := lines.Apply(t.Context(), answers); err != nil {
		t.Fatal(err)
	}
	if calls := executed(t, r)["evalsha"] - before; calls != 6 {
		t.Errorf("128 hints take %d calls, want 6", calls)
	}
	for shard, a := range answers {
		want := quota.Tokens(shard)
		if shard == stale || shard == corrupt {
			want = 0
		}
		if v := mustTake(t, lines, spend(a.Hints[1].Key, 0))[0]; v.Used != want {
			t.Errorf("line %d has %+v, want %d used", shard, v, want)
		}
	}
	if text := log.String(); !strings.Contains(text, s.budgets.line(corrupt).head) {
		t.Errorf("the log does not name line %d:\n%s", corrupt, text)
	}
}
