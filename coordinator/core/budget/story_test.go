package budget

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/core/allowance"
	"github.com/quorate/quorate/sim/transcript"
)

// TestStories plays testdata/*.txt. A customer is written as the entries of a request: user=ann, or plan=free,user=ann.
//
//	regions us eu            the regions; the first command
//	limit 100 day BLOCK      one limit for each user, with the block `quota`
//	rules YAML               any descriptors
//	own ann 50               a temporary limit; without a number it ends
//	ask us CUSTOMER 5        one request that does not wait; below 0 it is a refund
//	late us CUSTOMER 5       a cost that is known afterwards
//	spend us CUSTOMER [N]    requests that wait, until one is denied or N tokens are spent
//	books CUSTOMER           what is booked, and the allowances
//	set CUSTOMER 50 [DATE]   a record with a limit, which is -1 for none, and an anchor like 2027-01-17[T09:30:00]
//	topup CUSTOMER 5 ID      a top-up; rm CUSTOMER removes the record
//	periods CUSTOMER         the closed periods and the present one
//	events                   those since the last such command
//	upgrade                  in testdata/frozen: from version 4 to version 5
//	renew CUSTOMER ID [50]   closes the period now
//	bring CUSTOMER 50 20     an import with a balance and a use
//	reserve                  notes the time; refund us CUSTOMER 5 is for a reservation of that time
//	newest                   in testdata/frozen: upgrades to quota.NewestVersion
//	hold us CUSTOMER 5 NAME  a reservation that waits; settle us CUSTOMER -3 NAME corrects it
//	erase user=ann           erases a customer
//	pass 2s, skip 12h        time passes, with rounds or without
//	cross 2027-02-01         time passes, with rounds around the begin of that day
//	cut us, heal us, down us, up us, wipe us, weigh us 2, elect, ahead 48h, forgive CUSTOMER, backup, restore
func TestStories(t *testing.T) { playStories(t, quota.NewestVersion, "testdata/*.txt") }

// playStories plays the stories that match a pattern, each in a new cluster of some version.
func playStories(t *testing.T, cluster quota.ClusterVersion, pattern string) {
	transcript.Test(t, pattern, func(s *transcript.Story) func(transcript.Command) {
		p := &play{Story: s, cluster: cluster, held: map[string]quota.Micros{}}
		return func(c transcript.Command) {
			if words := strings.Fields(c.Line); !p.change(words[0], words[1:]) && !p.fault(words[0], words[1:]) && !p.sell(words[0], words[1:]) {
				p.request(words[0], words[1:])
			}
		}
	})
}

type play struct {
	*transcript.Story
	cluster  quota.ClusterVersion // at the start
	w        *world
	backup   Command
	cursor   uint64
	reserved quota.Micros
	held     map[string]quota.Micros
}

func (p *play) number(word string) int {
	n, err := strconv.Atoi(word)
	if err != nil {
		p.Fatal(err)
	}
	return n
}

func (p *play) duration(word string) quota.Micros {
	d, err := time.ParseDuration(word)
	if err != nil {
		p.Fatal(err)
	}
	return quota.MicrosOf(d)
}

func customer(word string) (all []rules.Entry) {
	for e := range strings.SplitSeq(word, ",") {
		key, value, _ := strings.Cut(e, "=")
		all = append(all, rules.Entry{Key: key, Value: value})
	}
	return all
}

func (p *play) change(verb string, args []string) bool {
	switch w := p.w; verb {
	case "regions":
		p.w = newWorldAt(p.T, p.cluster, 1, "domain: shop", args...)
	case "limit":
		w.edit(limit(p.number(args[0]), args[1], strings.Join(args[2:], " ")))
	case "rules":
		w.edit("{domain: shop, descriptors: [" + strings.Join(args, " ") + "]}")
	case "own":
		if w.limits = nil; len(args) > 1 {
			per := w.cfg.Rules.Budgets()[0].Limit.Rate.Per
			w.limits = []quota.KeyLimit{{Key: quota.Key("shop|user=" + args[0]), Requests: int64(p.number(args[1])), Per: per}}
		}
		w.follow()
	case "upgrade":
		w.upgradeTo(quota.InvoiceVersion)
	case "newest":
		w.upgradeTo(quota.NewestVersion)
	case "erase":
		w.post(Command{Erase: &Erase{Selector: Select("shop", customer(args[0])), Shards: usage.All, At: began + w.now}})
	case "reserve":
		p.reserved = began + w.now
	case "weigh":
		w.weigh(args[0], int64(p.number(args[1])))
	case "forgive":
		w.post(Command{Forgive: []quota.Key{w.check(0, customer(args[0])...).Key}})
	case "pass":
		w.pass(p.duration(args[0]))
	case "cross":
		end, err := time.Parse(time.DateOnly, args[0])
		if err != nil {
			p.Fatal(err)
		}
		w.skip(quota.Micros(end.UnixMicro()) - began - w.now - quota.Second)
		w.pass(3 * quota.Second)
	case "skip":
		w.skip(p.duration(args[0]))
	default:
		return false
	}
	return true
}

func (p *play) fault(verb string, args []string) bool {
	switch w := p.w; verb {
	case "cut", "heal":
		w.site(args[0]).cut = verb == "cut"
	case "down", "up":
		w.site(args[0]).storeDown = verb == "down"
	case "wipe":
		w.site(args[0]).lines = new(allowance.Lines)
	case "elect":
		w.elect()
	case "ahead":
		w.ahead = p.duration(args[0])
	case "backup":
		p.backup = w.backup()
	case "restore":
		w.restore(p.backup)
	default:
		return false
	}
	return true
}

func (p *play) request(verb string, args []string) {
	switch w := p.w; verb {
	case "ask", "late":
		a := w.check(p.number(args[2]), customer(args[1])...)
		if verb == "late" {
			a.Need = 0
		}
		o := w.site(args[0]).take(a)
		answer := map[bool]string{true: "admitted", false: "denied"}[o.Fits]
		p.Say("%s, %d left", cmp.Or(map[bool]string{true: "would wait"}[o.Coming], answer), (o.Terms.Total(a.Limit) - o.Used).Floor())
	case "refund":
		a := w.check(-p.number(args[2]), customer(args[1])...)
		if a.Made == 0 { // up to version 6
			a.Key = usage.LateKey(a.Key, p.reserved)
		} else {
			a.Made = p.reserved
		}
		a.Need = 0
		w.site(args[0]).take(a)
	case "hold":
		a := w.check(p.number(args[2]), customer(args[1])...)
		p.held[args[3]] = a.Made
		if o, _ := w.site(args[0]).await(a, 4*quota.Second); !o.Fits {
			p.Say("denied")
		}
	case "settle":
		a := w.check(p.number(args[2]), customer(args[1])...)
		a.Made = p.held[args[3]]
		a.Purpose = usage.Adjustment
		a.Need = 0
		w.site(args[0]).take(a)
	case "spend":
		p.Say("%d spent", w.site(args[0]).spend(p.number(append(args, "1000000")[2]), 64, customer(args[1])...))
	case "books":
		k := w.check(0, customer(args[0])...).Key
		text := fmt.Sprintf("%d of %d used;", w.books.Usage(k).Used.Floor(), w.books.Usage(k).Limit.Floor())
		for _, region := range w.cfg.Regions {
			now, _ := w.books.Allowance(region, k)
			text += fmt.Sprintf(" %s %d", region, now.Floor())
		}
		p.Say("%s", text)
	default:
		p.Fatalf("unknown command %s", verb)
	}
}
