package rpc

import (
	"fmt"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Long keys in one shard need several pages, and short ones in all shards several holds of the lock.
func TestPagesHaveEachAccountOnce(t *testing.T) {
	document := "domain: %s\ndescriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 10}}]\n"
	set, err := rules.Parse([]quota.Source{{Name: "a", Text: fmt.Sprintf(document, "shop")}, {Name: "b", Text: fmt.Sprintf(document, "shops")}})
	if err != nil {
		t.Fatal(err)
	}
	var post budget.Posting
	missing := map[string]bool{}
	add := func(key string) {
		post.Accounts = append(post.Accounts, budget.Account{Key: quota.Key(key), Used: quota.Token})
		if strings.HasPrefix(key, "shop|user") {
			missing[key] = true
		}
	}
	add("shops|user=ann")
	add("shop|uncounted=ann")
	for i := range 3 * pageAccounts {
		add(fmt.Sprint("shop|user=", i))
	}
	for i, n := 0, 0; n < 5000; i++ {
		if key := fmt.Sprint("shop|user=", strings.Repeat("x", 240), i); budget.ShardOf(quota.Key(key)) == 7 {
			add(key)
			n++
		}
	}
	books := budget.NewBooks()
	books.Follow(budget.Config{Version: 1, RulesVersion: 1, Rules: set})
	if err := books.Post(post); err != nil {
		t.Fatal(err)
	}

	pages, within := 0, false
	for page := []byte(nil); pages == 0 || len(page) > 0; pages++ {
		from, err := parseBookmark(page)
		if err != nil {
			t.Fatal(err)
		}
		all, next := fillPage(set, from, copyAccounts(books, from.shard, inDomain("shop")))
		if size := proto.Size(&quoratev1.ListUsageResponse{Budgets: all}); size > pageBytes+1000 {
			t.Errorf("page %d has %d bytes", pages, size)
		}
		for _, m := range all {
			if !missing[m.GetKey()] {
				t.Fatalf("%s comes twice, or is not of the domain", m.GetKey())
			}
			delete(missing, m.GetKey())
		}
		page, within = next.bytes(), within || next.after != ""
	}
	if len(missing) > 0 || pages < 4 || !within {
		t.Errorf("%d accounts are missing in %d pages; some page ends within a shard: %v", len(missing), pages, within)
	}
	if _, err := parseBookmark([]byte{budget.Shards}); err == nil {
		t.Error("a page after the last shard is accepted")
	}
}
