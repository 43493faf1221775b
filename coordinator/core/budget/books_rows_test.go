package budget

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// rowsModel is one shard of the books, beside plain maps with the same content.
type rowsModel struct {
	books      *Books
	keys       []quota.Key
	shard      int
	accounts   map[quota.Key]bool
	allowances allowances
}

func newRowsModel() *rowsModel {
	m := &rowsModel{books: NewBooks(), shard: usage.ShardOf("api|user=ann"), accounts: map[quota.Key]bool{}}
	m.books.Follow(Config{Version: 1, Rules: &rules.Set{}, Regions: []string{"eu"}, Cluster: quota.NewestVersion})
	for i := range 40 {
		m.keys = append(m.keys, quota.Key(fmt.Sprint("api|user=ann#", i)))
	}
	return m
}

func (m *rowsModel) perKey() *keyAllowances { return &m.books.regions[0].lines[m.shard].perKey }

func (m *rowsModel) change(t *rapid.T) {
	k := rapid.SampledFrom(m.keys).Draw(t, "key")
	switch rapid.IntRange(0, 5).Draw(t, "kind") {
	case 0, 1:
		m.books.open(k)
		m.accounts[k] = true
	case 2:
		m.books.remove(k)
		delete(m.accounts, k)
	case 3, 4:
		n := rapid.SampledFrom([]quota.Tokens{usage.None, 0, 5, 7}).Draw(t, "allowance")
		m.perKey().set(m.books.placeOf(k), n)
		m.allowances.set(string(k), n)
	default:
		m.perKey().confirm()
		m.allowances.confirm()
	}
}

func (m *rowsModel) check(t *rapid.T) {
	for _, k := range m.keys {
		if has := m.books.account(k) != nil; has != m.accounts[k] {
			t.Fatalf("%s has an account: %v", k, has)
		}
		for _, e := range []epoch{present, before} {
			if have, want := m.perKey().get(m.books.placeOf(k), e), m.allowances.get(string(k), e); have != want {
				t.Fatalf("%s has the allowance %d, want %d", k, have, want)
			}
		}
	}
	table := m.perKey().list(&m.books.shards[m.shard])
	if !slices.Equal(table, listOf(m.allowances.now)) || m.perKey().sum != m.allowances.sum {
		t.Fatalf("the line has %v, want %v with the same digest", table, m.allowances.now)
	}
	after := rapid.SampledFrom(m.keys).Draw(t, "bookmark")
	var have []quota.Key
	for u := range m.books.UsagesAfter(m.shard, after) {
		have = append(have, u.Key)
	}
	want := slices.DeleteFunc(slices.Sorted(maps.Keys(m.accounts)), func(k quota.Key) bool { return k <= after })
	if !slices.Equal(have, want) || m.books.Len() != len(m.accounts) {
		t.Fatalf("%v of %d accounts follow %s, want %v", have, m.books.Len(), after, want)
	}
}

func TestRowsAndColumnsBehaveLikeMaps(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m := newRowsModel()
		for range 150 {
			m.change(t)
			m.check(t)
		}
	})
}

func TestACopyKeepsAllowancesWithTheirKeysWhenRowsAreReused(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m := newRowsModel()
		for range 60 {
			m.change(t)
		}
		want := m.books.Hash()
		c := m.books.BeginCopy()
		s := c.State()
		s.Lines = nil
		for range usage.Shards {
			m.change(t)
			m.change(t)
			accounts, lines, _ := c.NextShard()
			s.Accounts = append(s.Accounts, accounts...)
			s.Lines = append(s.Lines, lines...)
		}
		if restored, err := Restore(s, m.books.cfg); err != nil || restored.Hash() != want {
			t.Fatalf("the restored books differ: %v", err)
		}
	})
}

func TestAPageDoesNotSortItsShardAgainAfterAnAccountOpens(t *testing.T) {
	m := newRowsModel()
	accounts := &m.books.shards[m.shard].accounts
	for i := range 1000 {
		accounts.byKey()
		m.books.open(quota.Key(fmt.Sprint("api|user=ann#", i)))
		if len(accounts.sorted.rows) != i+1 {
			t.Fatalf("the order has %d of %d accounts", len(accounts.sorted.rows), i+1)
		}
	}
	for k := range accounts.keys {
		m.books.remove(k)
	}
	if accounts.sorted.rows != nil || m.books.Len() != 0 {
		t.Errorf("an order that nobody reads is kept, or %d accounts were not visited", m.books.Len())
	}
}
