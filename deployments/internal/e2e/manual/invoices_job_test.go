//go:build clients

package manual

import (
	"encoding/csv"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// invoicer runs a company's copy of the invoice job, in a database of its own.
type invoicer struct{ dir, server, database string }

// newInvoicer sets the job up as its README says. prices are like ('pro', 0.01).
func newInvoicer(t *testing.T, server, database, prices string) invoicer {
	t.Helper()
	in := invoicer{t.TempDir(), server, database}
	harness.Run(t, in.dir, "createdb", "-h", server, "-U", "test", database)
	harness.Must(t, os.CopyFS(in.dir, os.DirFS("usage-history")))
	in.query(t, `\i invoice-tables.sql`)
	in.query(t, "INSERT INTO quorate.prices VALUES "+prices)
	program := []byte("#!/bin/sh\ncat export.csv\n")
	harness.Must(t, os.WriteFile(filepath.Join(in.dir, "quoratectl"), program, 0o700)) //nolint:gosec // it is a program
	return in
}

func (in invoicer) command(name string, arguments ...string) *exec.Cmd {
	cmd := exec.Command(name, arguments...)
	cmd.Dir = in.dir
	cmd.Env = append(cmd.Environ(), "PGHOST="+in.server, "PGUSER=test", "PGDATABASE="+in.database, "PGTZ=UTC",
		"PGOPTIONS=-c lock_timeout=10s", "PATH="+in.dir+":"+os.Getenv("PATH"))
	return cmd
}

func (in invoicer) query(t *testing.T, statement string) string {
	t.Helper()
	out, _, err := harness.Output(in.command("psql", "-XqAt", "-c", statement))
	harness.Must(t, err)
	return string(out)
}

// job returns what invoices.sh prints if quoratectl prints an export.
func (in invoicer) job(t *testing.T, export string, arguments ...string) (string, error) {
	t.Helper()
	harness.Write(t, in.dir, "export.csv", export)
	out, _, err := harness.Output(in.command("bash", append([]string{"invoices.sh"}, arguments...)...))
	return string(out), err
}

// closedRows returns the closed periods of an export, with their cells by column.
func closedRows(t *testing.T, export string) []map[string]string {
	return exportRows(t, export, "true")
}

func exportRows(t *testing.T, export, closed string) (rows []map[string]string) {
	t.Helper()
	records, err := csv.NewReader(strings.NewReader(export)).ReadAll()
	harness.Must(t, err)
	for _, record := range records[1:] {
		row := map[string]string{}
		for i, name := range records[0] {
			row[name] = record[i]
		}
		if row["closed"] == closed {
			rows = append(rows, row)
		}
	}
	return rows
}
