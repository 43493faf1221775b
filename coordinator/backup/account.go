package backup

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// Account is what a customer has used of a budget. A file can have millions, so each is one short text:
//
//	USED AT CHOSEN[ AT:TOKENS]...[ PERIOD] KEY[<tab>CUSTOMER]
//
// Amounts are micro-tokens, and times are Unix times in microseconds. The pairs are the slots of a sliding window. The
// key is in single quotes, with the escapes of a Go string: it need not be UTF-8. The customer is JSON. The running
// period, from cluster version 5 on, is periodForm.
type Account budget.Account

// periodForm has START, END, LIMIT, CHARGED, PAID, whether it is shortened, and the digest of the period's calendar.
const periodForm = "period=%d,%d,%d,%d,%d,%t,%x"

// MarshalText implements encoding.TextMarshaler.
func (a Account) MarshalText() ([]byte, error) {
	text := make([]byte, 0, len(a.Key)+48)
	for _, n := range []int64{int64(a.Used), int64(a.At), int64(a.Chosen)} {
		text = append(strconv.AppendInt(text, n, 10), ' ')
	}
	for _, s := range a.Slots {
		text = fmt.Appendf(text, "%d:%d ", s.At, s.Tokens)
	}
	if p := a.Running; p != (budget.Running{}) {
		text = fmt.Appendf(text, periodForm+" ", int64(p.Start), int64(p.End), int64(p.Limit), int64(p.Charged),
			int64(p.Paid), p.Shortened, p.Calendar)
	}
	open := len(text)
	text = strconv.AppendQuote(text, string(a.Key))
	text[open], text[len(text)-1] = '\'', '\'' // JSON would escape the others
	if a.Customer == nil {
		return text, nil
	}
	customer, err := json.Marshal(a.Customer)
	return append(append(text, '\t'), customer...), err
}

// UnmarshalText implements encoding.TextUnmarshaler.
func (a *Account) UnmarshalText(text []byte) error {
	text, customer, has := bytes.Cut(text, []byte("\t"))
	numbers, quoted, _ := strings.Cut(string(text), "'")
	quoted, closed := strings.CutSuffix(quoted, "'")
	key, err := strconv.Unquote(`"` + quoted + `"`)
	ok := closed && err == nil && key != ""
	number := func(text string) int64 {
		n, err := strconv.ParseInt(text, 10, 64)
		ok = ok && err == nil
		return n
	}
	if f := strings.Fields(numbers); len(f) >= 3 {
		*a = Account{Key: quota.Key(strings.Clone(key)), Used: quota.Tokens(number(f[0])), At: quota.Micros(number(f[1])), Chosen: quota.Tokens(number(f[2]))}
		for _, slot := range f[3:] {
			if strings.HasPrefix(slot, "period=") {
				ok = ok && a.readPeriod(slot)
				continue
			}
			at, tokens, _ := strings.Cut(slot, ":")
			a.Slots = append(a.Slots, budget.Slot{At: quota.Micros(number(at)), Tokens: quota.Tokens(number(tokens))})
		}
		if ok && has {
			return a.readCustomer(customer)
		} else if ok {
			return nil
		}
	}
	return fmt.Errorf("the account %.200q is not USED AT CHOSEN 'KEY'", text)
}

func (a *Account) readPeriod(text string) bool {
	p := &a.Running
	_, err := fmt.Sscanf(text+"\n", periodForm+"\n",
		&p.Start, &p.End, &p.Limit, &p.Charged, &p.Paid, &p.Shortened, &p.Calendar)
	return err == nil
}

func (a *Account) readCustomer(text []byte) error {
	strict := json.NewDecoder(bytes.NewReader(text))
	strict.DisallowUnknownFields()
	if err := strict.Decode(&a.Customer); err != nil {
		return fmt.Errorf("the customer of the account %.200q: %w", a.Key, err)
	}
	return nil
}

// Bytes returns about how large the account is in a file or a log entry.
func (a Account) Bytes() int { return len(a.Key) + 40*(3+len(a.Slots)) + a.Customer.Bytes() }

// partBytes is about the size of the accounts of one posting.
const partBytes = 1 << 20

// Postings returns the accounts in parts that each fit a log entry and a message. A part may be posted more than once.
func (b *Backup) Postings() iter.Seq[budget.Posting] {
	return func(yield func(budget.Posting) bool) {
		part, size := budget.Posting{Now: b.BookedAt, Windows: b.Windows, Absences: b.Absences}, 0
		part.Restored = marksRestoredPeriods(b.Version)
		part.Gaps = b.Gaps
		for _, from := range slices.Sorted(maps.Keys(b.Renamed)) {
			part.Moves = append(part.Moves, rules.Move{From: from, To: b.Renamed[from]})
		}
		for i, a := range b.Accounts {
			part.Accounts = append(part.Accounts, budget.Account(a))
			if size += a.Bytes(); size < partBytes && i < len(b.Accounts)-1 {
				continue
			}
			if !yield(part) {
				return
			}
			part, size = budget.Posting{Now: b.BookedAt}, 0
		}
	}
}

// checkAccounts returns why a new cluster would not get all accounts.
func (b *Backup) checkAccounts() error {
	for part := range b.Postings() {
		if b.Version < part.Needs() {
			return fmt.Errorf(`its accounts need cluster version %d. Correct "cluster_version", or use another copy`, part.Needs())
		}
	}
	books := budget.NewBooks()
	for _, a := range b.Accounts {
		had := books.Len()
		err := books.Post(budget.Posting{Accounts: []budget.Account{budget.Account(a)}})
		switch {
		case a.Key == "":
			err = errors.New("has no key")
		case err != nil:
			err = errors.New("has a number out of range, or slots that do not add up to what is used")
		case books.Len() == had:
			err = errors.New("is there twice")
		case a.At > b.BookedAt:
			err = errors.New(`has a time after "booked_at_us"`)
		default:
			continue
		}
		return fmt.Errorf("the account of %.200q %w. Correct it, or use another copy", a.Key, err)
	}
	return nil
}
