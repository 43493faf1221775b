package fsm

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"io"
	"reflect"
	"testing"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	ledgerv1 "github.com/quorate/quorate/proto/ledger/v1"
)

const customer = quota.Key("api|user=a\xff")

// wholeCommand has every field set.
func wholeCommand() budget.Command {
	return budget.Command{
		Now:      30,
		Windows:  []budget.Window{{Calendar: "month", Window: rules.Window{Start: 20, End: 40}}},
		Accounts: []budget.Account{{Key: customer, Chosen: 9, Used: 5, At: 25, Slots: []budget.Slot{{At: 21, Tokens: 2}, {At: 25, Tokens: 3}}}},
		Forgive:  []quota.Key{"f"}, Close: []quota.Key{"c"}, Region: "eu",
		Bookings: []budget.Booking{{
			Shard: usage.ShardOf(customer), ID: 1 << 63, Prev: 7, Entries: []usage.Entry{{Key: customer, Net: -4, Chosen: 8}},
			Wishes: usage.Table{
				Defaults:   []usage.Allowance{{Name: "api/user#day", Tokens: 6}},
				Exceptions: []usage.Allowance{{Name: string(customer), Tokens: usage.None}},
			},
		}},
	}
}

// wholeBooks has every field set.
func wholeBooks() *budget.State {
	p := wholeCommand()
	before := usage.Table{
		Defaults: []usage.Allowance{{Name: "d", Tokens: usage.None}}, Exceptions: []usage.Allowance{{Name: "e", Tokens: 1}},
	}
	return &budget.State{Now: p.Now, Windows: p.Windows, Accounts: p.Accounts, Lines: []budget.Line{
		{Region: "eu", Shard: 3, Last: 1 << 63, At: 28, Stale: true, Now: p.Bookings[0].Wishes, Before: before},
		{Region: "eu", Shard: 4, Last: 1},
		{Region: "us", Shard: 4, Last: 2},
	}}
}

// manyBooks has accounts and a line that each need several records.
func manyBooks() *budget.State {
	s := wholeBooks()
	for i := range 4 * partBytes / 1000 {
		name := fmt.Sprintf("api|user=%01000d", i)
		s.Accounts = append(s.Accounts, budget.Account{Key: quota.Key(name), Used: quota.Tokens(i)})
		for _, list := range lists(&s.Lines[1]) {
			*list = append(*list, usage.Allowance{Name: name, Tokens: quota.Tokens(i)})
		}
	}
	return s
}

func written(t testing.TB, books *budget.State) []byte {
	t.Helper()
	var out bytes.Buffer
	if err := writeState(&out, ledger.State{Books: books}); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

func TestBooksSurviveTheSnapshotInSmallRecords(t *testing.T) {
	for name, want := range map[string]*budget.State{"none": nil, "empty": {}, "whole": wholeBooks(), "many": manyBooks()} {
		data := written(t, want)
		if have, err := ReadSnapshot(bytes.NewReader(data)); err != nil || !reflect.DeepEqual(have.Books, want) {
			t.Errorf("%s: the books have changed: %v", name, err)
		}
		for len(data) > 0 {
			size, n := binary.Uvarint(data)
			if size > 2*partBytes {
				t.Errorf("%s: a record has %d bytes", name, size)
			}
			data = data[n+int(size):]
		}
	}
}

// The bytes of cluster version 3 are on disks: they never change.
func TestBytesOfBooksAreCompatibleForEver(t *testing.T) {
	entry, err := encodeUnchecked(ledger.Batch{Ops: []ledger.Op{ledger.Post{Command: wholeCommand()}}})
	if err != nil {
		t.Fatal(err)
	}
	golden(t, "posting-3.hex", entry)
	golden(t, "books-3.hex", written(t, wholeBooks()))
}

func fuzzedConfig(f *testing.F) budget.Config {
	f.Helper()
	text := "domain: api\ndescriptors:\n  - key: user\n    rate_limit: {unit: day, requests_per_unit: 9, quota: {algorithm: sliding_window_log}}\n"
	set, err := rules.Accepted([]quota.Source{{Name: "api.yaml", Text: text}})
	if err != nil {
		f.Fatal(err)
	}
	return budget.Config{Version: 1, RulesVersion: 1, Rules: set, Shares: quota.Shares{{Region: "eu", Weight: 1}}, Regions: []string{"eu", "us"}}
}

// Whatever a command says, the books that it leaves are the same after a snapshot.
func FuzzCommand(f *testing.F) {
	cfg := fuzzedConfig(f)
	open := func() *budget.Books {
		b := budget.NewBooks()
		b.Follow(cfg)
		return b
	}
	p := wholeCommand()
	p.Bookings[0].Prev = open().Snapshot().Lines[p.Bookings[0].Shard].Last
	seed, err := Encode(ledger.Batch{Ops: []ledger.Op{ledger.Post{Command: p}}})
	if err != nil {
		f.Fatal(err)
	}
	f.Add(seed)
	f.Add(fromGolden(f, "posting-4.hex"))
	f.Fuzz(func(t *testing.T, data []byte) {
		batch, _ := Decode(data) // which has no operations after an error
		books := open()
		for _, op := range batch.Ops {
			if post, ok := op.(ledger.Post); ok {
				_ = books.Post(post.Command) // a refusal changes nothing
			}
		}
		read, err := ReadSnapshot(bytes.NewReader(written(t, new(books.Snapshot()))))
		if err != nil {
			t.Fatal(err)
		}
		if again, err := budget.Restore(*read.Books, cfg); err != nil || again.Hash() != books.Hash() {
			t.Fatalf("the books differ after a snapshot: %v", err)
		}
	})
}

// The hash of a snapshot keeps a fuzzer from its records, so this one begins at a record.
func FuzzRecordOfBooks(f *testing.F) {
	cfg := fuzzedConfig(f)
	var seed bytes.Buffer
	if err := writeBooks(&frameWriter{w: &seed, sum: sha256.New()}, wholeBooks()); err != nil {
		f.Fatal(err)
	}
	_, n := binary.Uvarint(seed.Bytes())
	f.Add(seed.Bytes()[n:])
	f.Fuzz(func(t *testing.T, data []byte) {
		var rec ledgerv1.Record
		if unmarshal(data, &rec) != nil || rec.GetBooks() == nil {
			return
		}
		want := addBooks(nil, rec.GetBooks())
		if have, err := ReadSnapshot(bytes.NewReader(written(t, want))); err != nil || !reflect.DeepEqual(have.Books, want) {
			t.Fatalf("have %+v, %v\nwant %+v", have.Books, err, want)
		}
		_, _ = budget.Restore(*want, cfg) // must not panic
	})
}

// writeState writes the snapshot of a state whose books are all in memory.
func writeState(w io.Writer, s ledger.State) error {
	return writeSnapshot(w, s, func(out *frameWriter) error { return writeBooks(out, s.Books) })
}
