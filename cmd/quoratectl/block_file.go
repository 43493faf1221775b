package main

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	xunicode "golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// maxBlockFile is the size of the largest file of keys. They fit one message and one log entry.
const maxBlockFile = 4 << 20

// readBlockFile reads the keys in a file, or in stdin if its name is "-". With a key, the lines are its values.
func readBlockFile(name string, stdin io.Reader, key string) ([]*quoratev1.BlockKey, error) {
	in := stdin
	if name == "-" {
		name = "standard input"
	} else {
		f, err := os.Open(name)
		if err != nil {
			return nil, cli.Fail(cli.Usage, err, "")
		}
		defer f.Close()
		in = f
	}
	// Spreadsheets and PowerShell write a byte order mark, and UTF-16 after it.
	text, err := io.ReadAll(io.LimitReader(transform.NewReader(in, xunicode.BOMOverride(encoding.Nop.NewDecoder())), maxBlockFile+1))
	switch {
	case err != nil:
		return nil, cli.Usagef("read %s: %v", name, err)
	case len(text) > maxBlockFile:
		return nil, cli.Usagef("%s has more than %d MiB; split it into several files", name, maxBlockFile>>20)
	}
	keys, err := parseBlockLines(string(text), key)
	if err != nil {
		return nil, cli.Fail(cli.Usage, fmt.Errorf("%s: %w", name, err), "Nothing was changed.")
	}
	return keys, nil
}

func parseBlockLines(text, key string) (keys []*quoratev1.BlockKey, err error) {
	for i, line := range strings.Split(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text), "\n") {
		if key != "" {
			line = strings.TrimRight(line, ",; \t") // empty columns
		}
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		k, err := parseBlockLine(line, key)
		switch {
		case err != nil:
			return nil, fmt.Errorf("line %d: %w", i+1, err)
		case len(keys) == ledger.MaxBlocks:
			return nil, fmt.Errorf("line %d: at most %d keys can be blocked; for addresses, use ranges", i+1, ledger.MaxBlocks)
		case len(keys) > 0 || !strings.EqualFold(k.GetEntries()[0].GetValue(), key): // else it is the heading of the column
			keys = append(keys, k)
		}
	}
	if len(keys) == 0 {
		return nil, errors.New("it has no keys; write one on each line, like customer=ann")
	}
	return keys, nil
}

func parseBlockLine(line, key string) (*quoratev1.BlockKey, error) {
	if !utf8.ValidString(line) || strings.ContainsFunc(line, func(r rune) bool { return r == utf8.RuneError || r != '\t' && !unicode.IsGraphic(r) }) {
		return nil, errors.New("it has characters that do not print; save the file as plain text in UTF-8")
	}
	if key == "" {
		pairs := strings.Fields(line)
		for _, pair := range pairs {
			if !strings.Contains(pair, "=") {
				return nil, errors.New("want key=value, like customer=ann. For a file of values, or for values with spaces, give --key")
			}
		}
		return toBlockKey(pairs)
	}
	value, err := onlyColumn(line)
	if err == nil && strings.HasPrefix(value, key+"=") {
		err = fmt.Errorf("it begins with %s=, so leave out --key", key)
	}
	if err != nil {
		return nil, err
	}
	return checkedBlockKey([]*quoratev1.Entry{{Key: key, Value: value}})
}

// onlyColumn returns the value of a line that has one column, in quotes or not.
func onlyColumn(line string) (string, error) {
	if line[0] == '"' {
		if row, err := csv.NewReader(strings.NewReader(line)).Read(); err == nil && len(row) == 1 {
			return row[0], nil
		}
	} else if !strings.ContainsAny(line, ",;\t") && !strings.Contains(line, " #") {
		return line, nil
	}
	return "", errors.New(`it has several columns or a comment. Keep only the values; one with a comma, a semicolon or " #" needs double quotes`)
}

// toBlockKey reads arguments like user=mallory.
func toBlockKey(pairs []string) (*quoratev1.BlockKey, error) {
	entries, err := toEntries(pairs)
	if err != nil {
		return nil, err
	}
	return checkedBlockKey(entries)
}

func checkedBlockKey(entries []*quoratev1.Entry) (*quoratev1.BlockKey, error) {
	var plain []rules.Entry
	for _, e := range entries {
		plain = append(plain, rules.Entry{Key: e.GetKey(), Value: e.GetValue()})
	}
	if err := rules.CheckBlock(plain); err != nil {
		return nil, fmt.Errorf("the key %w", err)
	}
	return &quoratev1.BlockKey{Entries: entries}, nil
}
