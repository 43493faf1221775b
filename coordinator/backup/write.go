package backup

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"iter"
)

// EncodeTo writes the file of a backup with the given accounts in place of b.Accounts, and keeps none of them in
// memory. Each is a text of Account.MarshalText. After an error, what was written is no backup that Read accepts.
func (b *Backup) EncodeTo(w io.Writer, release string, accounts iter.Seq2[string, error]) error {
	f := file{Backup: *b, ClusterVersion: b.Version.OrFirst(), Release: release}
	out := bufio.NewWriterSize(w, 64<<10) // it keeps its first error for Flush
	err := f.write(out, accounts)
	if err == nil {
		err = out.Flush()
	}
	if err != nil {
		return fmt.Errorf("write the backup: %w", err)
	}
	return nil
}

func (f file) write(out *bufio.Writer, accounts iter.Seq2[string, error]) error {
	var list *listWriter
	for account, err := range accounts {
		if err == nil && list == nil {
			list, err = f.beginList(out)
		}
		if err == nil {
			err = list.add(account)
		}
		if err != nil {
			return err
		}
	}
	if list == nil {
		return f.writeWithoutList(out)
	}
	f.Checksum = list.sum.end()
	_, after, err := f.aroundList()
	fmt.Fprintf(out, "%s\n", after)
	return err
}

// writeWithoutList leaves out the field of the accounts, which clusters before budgets do not know.
func (f file) writeWithoutList(out *bufio.Writer) error {
	f.Accounts = nil
	text, err := json.Marshal(f)
	if err != nil {
		return err
	}
	sum, err := newChecksum(text)
	if err != nil {
		return err
	}
	f.Checksum = sum.end()
	text, err = json.MarshalIndent(f, "", "  ")
	fmt.Fprintf(out, "%s\n", text)
	return err
}

// aroundList returns the text of the file up to the bracket before the first account, and from the end of the last one.
func (f file) aroundList() (before, after []byte, err error) {
	f.Accounts = []Account{{}}
	text, err := json.MarshalIndent(f, "", "  ")
	if err != nil {
		return nil, nil, err
	}
	// No string has a line feed, and only the fields of the file itself are indented by two.
	const opening = "\n  \"" + accountsField + "\": ["
	begin := bytes.Index(text, []byte(opening)) + len(opening)
	end := begin + bytes.Index(text[begin:], []byte("\n  ]"))
	return text[:begin:begin], text[end:], nil
}

// listWriter writes the elements of the list of accounts.
type listWriter struct {
	out *bufio.Writer
	sum *checksum
	// separator is what the next element begins with.
	separator string
}

func (f file) beginList(out *bufio.Writer) (*listWriter, error) {
	before, after, err := f.aroundList()
	if err != nil {
		return nil, err
	}
	sum, err := newChecksum(append(before, after...))
	if err != nil {
		return nil, err
	}
	_, err = out.Write(before)
	return &listWriter{out: out, sum: sum, separator: "\n    "}, err
}

func (l *listWriter) add(account string) error {
	quoted, err := json.Marshal(account)
	if err != nil {
		return err
	}
	l.sum.hash.Write(appendText(nil, account))
	_, err = fmt.Fprintf(l.out, "%s%s", l.separator, quoted)
	l.separator = ",\n    "
	return err
}
