package budgetview

import (
	"cmp"
	"fmt"
	"io"
	"strconv"

	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/quoratectl/internal/listing"
	"github.com/quorate/quorate/cmd/quoratectl/internal/show"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// ImportResult is the output of `customers import`. Scripts depend on the JSON names.
type ImportResult struct {
	DryRun         bool     `json:"dry_run"`
	Rows           int      `json:"rows"`
	Created        int      `json:"created"`
	Updated        int      `json:"updated"`
	Unchanged      int      `json:"unchanged"`
	IgnoredColumns []string `json:"ignored_columns"`
	// Filtered counts the rows excluded by --where, and Repeated the duplicate rows. Rows includes neither.
	Filtered int `json:"filtered"`
	Repeated int `json:"repeated"`
}

func (r *ImportResult) Count(a *quoratev1.ImportCustomersResponse) {
	r.Created += int(a.GetCreated())
	r.Updated += int(a.GetUpdated())
	r.Unchanged += int(a.GetUnchanged())
}

func (r ImportResult) Draw(w io.Writer) error {
	suffix := ""
	if r.DryRun {
		suffix = "; dry run, nothing was changed"
	}
	fmt.Fprintf(w, "%s: %d new, %d changed, %d unchanged%s\n", show.Plural(r.Rows, "customer"), r.Created, r.Updated,
		r.Unchanged, suffix)
	return nil
}

func CustomerListing(w io.Writer, format output.Format, csv *listing.Guard, keys []string) *listing.List[Customer] {
	list := &listing.List[Customer]{
		W: w, Format: format, Order: func(a, b Customer) int { return cmp.Compare(a.Account, b.Account) },
		Head: struct {
			Customers []Customer `json:"customers"`
		}{[]Customer{}},
		Header: []string{"KEY", "BUDGET", "LIMIT", "ANCHOR", "USED", "BALANCE", "LEFT", "VERSION", "RATE"},
		Cells: func(c Customer) []string {
			cells := []string{
				c.keysText(), c.Budget, c.limit(), c.anchor(), c.amount(c.Used), c.amount(c.Balance), c.left(),
				strconv.FormatUint(c.Version, 10), c.rate(),
			}
			if c.NoEffect != "" {
				cells = append(cells, c.NoEffect+" (account "+c.Account+")")
			}
			return cells
		},
	}
	if format == listing.CSV {
		columns := []string{"budget", "limit", "anchor", "balance", "version", "account", "used", "rate"}
		list.Header = csv.Header(keys, columns)
		list.Cells = func(c Customer) []string {
			return append(csv.KeyCells(keys, c.allKeys()), csv.Text(c.Budget), limitText(c.OwnLimit), c.Anchor,
				c.Balance.String(), strconv.FormatUint(c.Version, 10), csv.Text(c.Account),
				c.Used.String(), c.Rate)
		}
	}
	return list
}
