package sim

import (
	"encoding/binary"
	"flag"
	"fmt"
	"hash"
	"hash/fnv"
	"os"
	"runtime"
	"strings"
	"sync"
	"testing"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/internal/draw"
	"github.com/quorate/quorate/sim/internal/world"
)

var (
	digests       = flag.Int("digests", 0, "compare so many seeds with testdata/digests.txt, from -seed on")
	digestStep    = flag.Int("step", 1, "compare only every n-th of these seeds")
	recordDigests = flag.Bool("record", false, "write the digests instead")
)

const digestsFile = "testdata/digests.txt"

// TestDigests proves that a change of structure changes no behaviour: `make digests`. It is no part of
// `make test`, because floating point may round differently on another kind of processor.
func TestDigests(t *testing.T) {
	if *digests == 0 {
		t.Skip("run `make digests`")
	}
	if *recordDigests && (*first != 1 || *digestStep != 1) {
		t.Fatal("the file begins with seed 1: record without -seed and -step")
	}
	have := digestsOf(t, *first, *digests)
	if *recordDigests {
		if err := os.WriteFile(digestsFile, []byte(strings.Join(have, "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	text, err := os.ReadFile(digestsFile)
	if err != nil {
		t.Fatal(err)
	}
	want := strings.Split(strings.TrimSpace(string(text)), "\n")
	if int(*first)-1+len(have) > len(want) {
		t.Fatalf("%s has only %d seeds", digestsFile, len(want))
	}
	for i, line := range have {
		if w := want[int(*first)-1+i]; i%*digestStep == 0 && line != w {
			t.Errorf("seed, decisions, ledgers: have %s, want %s", line, w)
		}
	}
}

func TestADigestSeesWhatACallerIsTold(t *testing.T) {
	of := func(st enforce.Status) uint64 {
		d := newDigest()
		d.Decided(0, &enforce.Decision{Statuses: []enforce.Status{st}}, true)
		return d.decisions.Sum64()
	}
	seen := map[uint64]bool{}
	for _, st := range []enforce.Status{{}, {Remaining: 1}, {Retry: 1}, {Reset: 1}, {Over: true}, {Reason: enforce.LeaseEmpty}} {
		if seen[of(st)] {
			t.Errorf("%+v has the digest of another status", st)
		}
		seen[of(st)] = true
	}
}

// digestsOf returns a line for each of n seeds, which it runs on all cores. Those that -step leaves out are empty.
func digestsOf(t *testing.T, first uint64, n int) []string {
	lines, todo := make([]string, n), make(chan int, n)
	for i := 0; i < n; i += *digestStep {
		todo <- i
	}
	close(todo)
	var workers sync.WaitGroup
	for range runtime.GOMAXPROCS(0) {
		workers.Go(func() {
			for i := range todo {
				seed := first + uint64(i)
				d := newDigest()
				r, err := world.Run(draw.Plan(seed, nil), seed, world.Options{Witness: d})
				if err != nil || len(r.Violations) > 0 {
					t.Errorf("seed %d: %v, %v", seed, err, r.Violations)
				}
				lines[i] = fmt.Sprintf("%d %016x %016x", seed, d.decisions.Sum64(), d.ledgers.Sum64())
			}
		})
	}
	workers.Wait()
	return lines
}

// digest sums up every decision of a run with its time, and the ledger's hash after every entry.
type digest struct {
	decisions, ledgers hash.Hash64
	buf                []byte
}

func newDigest() *digest { return &digest{decisions: fnv.New64a(), ledgers: fnv.New64a()} }

func (d *digest) Applied(_ ledger.Batch, after *ledger.Ledger) {
	sum := after.Hash()
	_, _ = d.ledgers.Write(sum[:8])
}

func (d *digest) Decided(at quota.Micros, dec *enforce.Decision, ok bool) {
	d.buf = d.buf[:0]
	d.numbers(int64(at), int64(dec.Retry), int64(dec.Delay))
	d.flags(ok, dec.Over, dec.UnknownDomain, dec.Shadowed, dec.Degraded, dec.Prefetched, dec.Waited)
	for i := range dec.Statuses {
		s := &dec.Statuses[i]
		d.flags(s.Over, s.Spared, s.Shadowed, s.Never, s.TooLarge, s.Partial, s.Rule != nil)
		d.numbers(int64(s.Remaining), int64(s.WindowSeconds), int64(s.Reset), int64(s.Retry), int64(s.Delay), int64(s.Uncharged), int64(s.Waived))
		if l := s.Limit; l != nil {
			d.numbers(int64(l.Burst), int64(l.Rate.Tokens), int64(l.Rate.Per))
		}
		d.buf = append(append(append(d.buf, s.Reason...), 0), s.Source...)
	}
	_, _ = d.decisions.Write(d.buf)
}

func (d *digest) numbers(numbers ...int64) {
	for _, n := range numbers {
		d.buf = binary.AppendVarint(d.buf, n)
	}
}

func (d *digest) flags(flags ...bool) {
	var bits byte
	for i, set := range flags {
		if set {
			bits |= 1 << i
		}
	}
	d.buf = append(d.buf, bits)
}
