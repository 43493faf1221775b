package redisbucket

import (
	"fmt"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// The scripts name their arguments, and Go sends them in the same order.
func TestScriptsNameTheirArgumentsInOrder(t *testing.T) {
	st := bucket.Standing{
		Capacity: quota.Capacity{Rate: quota.Rate{Tokens: 2, Per: 3}, Burst: 4}, Base: 5, Since: 6, From: 7,
		Configured: 9, Sliding: true, Config: 10, Earlier: quota.Rate{Tokens: 17, Per: 18}, Start: 19,
	}
	lease := quota.Assignment{
		Key: "k", Session: 11, Epoch: 12, Lease: quota.Capacity{Rate: quota.Rate{Tokens: 13, Per: 14}, Burst: 15}, Credit: 16, Release: true,
	}
	words := func(sh share) (list []any) {
		for w := range strings.FieldsSeq(string(sh.append(nil, 0))) {
			list = append(list, w)
		}
		return list
	}
	all := words(share{standing: st, mode: bucket.ModeHold, debt: 8, settle: true})
	for _, tt := range []struct {
		file, ends string // what follows the names
		have       []any
		want       string
	}{
		{
			"share", " =\n    match(text", all,
			"algorithm sliding, costs settle, debt 8, mode hold, rate 2, per 3, burst 4, base 5, since 6, began 7, start 19, earlierRate 17, earlierPer 18, lasts 9",
		},
		{
			"take", " =\n    match(text, '^%l*bucket ", append([]any{"settle 8"}, all[3:]...),
			"costs settle 8, mode hold, rate 2, per 3, burst 4, base 5, since 6, began 7",
		},
		{
			"apply", " = unpack(ARGV", applyArgs("inc", &bucket.ApplyAsk{Assignment: lease, Standing: st}),
			"_ inc, sender 11, epoch 12, rate 13, per 14, burst 15, credit 16, release 1, version 10, name k, share sliding admit 0 standing 2 3 4 5 6 7 19 17 18 9",
		},
	} {
		text, err := files.ReadFile("scripts/" + tt.file + ".lua")
		if err != nil {
			t.Fatal(err)
		}
		before, _, _ := strings.Cut(string(text), tt.ends)
		names := strings.Split(before[strings.LastIndex(before, "local ")+len("local "):], ", ")
		for i, name := range names {
			names[i] = fmt.Sprint(name, " ", tt.have[i])
		}
		if have := strings.Join(names, ", "); have != tt.want {
			t.Errorf("%s.lua:\nhave %s\nwant %s", tt.file, have, tt.want)
		}
	}
}

func TestANewConnectionToAKnownServerLoadsNoScripts(t *testing.T) {
	t.Parallel()
	r := redistest.Run(t)
	s := openAt(t, r.URL(), nil)
	state(t, s)
	for _, command := range []string{"config resetstat", "client kill type normal"} {
		if _, err := r.Do(strings.Fields(command)...); err != nil {
			t.Fatal(err)
		}
	}
	state(t, s)
	stats := s.client.Load().Info(t.Context(), "commandstats").Val()
	if !strings.Contains(stats, "evalsha") || strings.Contains(stats, "script|load") {
		t.Errorf("have %s", stats)
	}
}

func TestAShardedAddressGetsAllScriptsOnlyOnce(t *testing.T) {
	t.Parallel()
	r := redistest.Run(t)
	s := openAt(t, r.URL()+"?sharded=true", nil)
	state(t, s)
	before := executed(t, r)["script|load"]
	succeed(t, second(r.Do("SCRIPT", "FLUSH")))
	succeed(t, second(r.Do("CLIENT", "KILL", "TYPE", "normal")))

	st := connected(t, s)
	giveTables(t, s.Budgets(), 5)
	if res := take(t, s, both(st, ask("all", 1, tenADay), spend("ann", 3))); !res.Admitted {
		t.Errorf("without preloaded scripts: have %+v", res)
	}
	if after := executed(t, r)["script|load"]; before == 0 || after != before {
		t.Errorf("the first connection loads %d scripts, and later ones %d", before, after-before)
	}
}
