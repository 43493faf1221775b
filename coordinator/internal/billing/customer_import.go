package billing

import (
	"context"
	"fmt"
	"strings"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

const (
	// maxRows and maxRowBytes bound the rows of an import and their keys, so that they fit one entry of the log.
	maxRows, maxRowBytes = 5000, 2 << 20
	// namedRows is how many wrong rows an error names.
	namedRows = 20
)

// ImportCustomers is that of quoratev1.CustomersServer.
func (s *Service) ImportCustomers(ctx context.Context, req *quoratev1.ImportCustomersRequest) (*quoratev1.ImportCustomersResponse, error) {
	resp := &quoratev1.ImportCustomersResponse{}
	m, err := s.prepareImport(ctx, req, resp)
	switch {
	case req.GetDryRun():
		return resp, s.confirm(ctx, err)
	case err == nil && len(resp.GetProblems()) > 0:
		err = wrongRows(resp.GetProblems())
	}
	if err != nil {
		return nil, s.refuse(ctx, req.GetDomain(), "import customers", err)
	}
	if resp.Ids = nil; len(m.Changes) == 0 {
		return resp, s.confirm(ctx, nil)
	}
	err = s.leader.Amend(ctx, m)
	s.leader.Log(ctx, OneLine(req.GetDomain()+": "+Because("import customers", req.GetReason())), fmt.Sprintf("%d created, %d updated", resp.GetCreated(), resp.GetUpdated()), err)
	return resp, err
}

// prepareImport fills the answer, and returns the amendment for the rows that change something.
func (s *Service) prepareImport(ctx context.Context, req *quoratev1.ImportCustomersRequest, resp *quoratev1.ImportCustomersResponse) (*budget.Amendment, error) {
	c, err := s.config()
	if err != nil {
		return nil, err
	}
	if err := knowsDomain(c.Rules(), req.GetDomain()); err != nil {
		return nil, err
	}
	m, err := s.amendment(ctx, req.GetReason())
	if err != nil {
		return nil, err
	}
	changes, err := readRows(c, req, resp)
	if err != nil {
		return nil, err
	}
	resp.KeyNames = keyNames(c.Rules(), req.GetDomain())
	return m, s.leader.Peek(func(v View) {
		books := v.Ledger.Books()
		resp.Room = uint32(max(0, budget.MaxRecords-books.Records()))
		for _, change := range changes {
			switch r := books.Usage(change.Key).Customer.Record; {
			case !alters(change, r):
				resp.Unchanged++
				continue
			case r == nil:
				resp.Created++
			default:
				resp.Updated++
			}
			m.Changes = append(m.Changes, change)
		}
	})
}

// readRows returns the changes of the rows that are right, and notes the others in the answer.
func readRows(c ledger.Config, req *quoratev1.ImportCustomersRequest, resp *quoratev1.ImportCustomersResponse) (changes []budget.Change, err error) {
	if n := len(req.GetRows()); n > maxRows {
		return nil, wrongf("the import has %d rows; send at most %d at a time", n, maxRows)
	}
	seen, bytes := make(map[quota.Key]bool, len(req.GetRows())), 0
	resp.Ids = make([]string, len(req.GetRows()))
	for i, row := range req.GetRows() {
		found, err := findCustomer(c, req.GetDomain(), row)
		var change budget.Change
		if err == nil {
			resp.Ids[i] = string(found.Key)
			change, err = customerTerms{row.Limit, row.GetClearLimit(), row.Anchor}.change(found)
		}
		if err == nil && seen[found.Key] {
			err = wrongf("an earlier row has the same customer; keep one of them")
		}
		if bytes += len(found.Key); bytes > maxRowBytes {
			return nil, wrongf("the keys of the import have more than %d bytes; send fewer rows at a time", maxRowBytes)
		}
		if seen[found.Key] = true; err != nil {
			resp.Problems = append(resp.Problems, &quoratev1.RowProblem{Row: uint32(i), Message: strings.TrimPrefix(err.Error(), ErrRequest.Error()+": ")})
			continue
		}
		for _, warning := range found.warnings {
			resp.Warnings = append(resp.Warnings, &quoratev1.RowProblem{Row: uint32(i), Message: warning})
		}
		changes = append(changes, change)
	}
	return changes, nil
}

func wrongRows(all []*quoratev1.RowProblem) error {
	var text strings.Builder
	for _, p := range all[:min(len(all), namedRows)] {
		fmt.Fprintf(&text, "\nrows[%d]: %.200s", p.GetRow(), p.GetMessage())
	}
	return wrongf("nothing is changed, because %d of the rows are wrong; a dry run lists all%s", len(all), &text)
}
