package main

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/smallfile"
	"github.com/quorate/quorate/cmd/quoratectl/internal/revoke"
	"github.com/quorate/quorate/cmd/quoratectl/internal/site"
)

const revokeHelp = `Adds certificates to the revocation list.

A NAME revokes all certificates of that identity, also future ones; --dir must have one of them.
A FILE revokes that certificate by its serial number or, for a CA, all that it has issued.

It updates the file "revoked" in --dir, and its copies in the machines' directories that quoratectl init
wrote. It contacts no machine: distribute the list yourself, and check with quoratectl doctor.

To undo a revocation, remove its line from all copies.`

// revocationResult is the result of `certs revoke`.
type revocationResult struct {
	Revoked []revoke.Target `json:"revoked"`
	Files   []string        `json:"files"`
	Entries int             `json:"entries"`
	Digest  string          `json:"digest"`
	Next    string          `json:"next"`
}

func (r revocationResult) draw(w io.Writer) error {
	for _, t := range r.Revoked {
		fmt.Fprintf(w, "%s is on the revocation list: %s\n", t.Entry, t.Covers)
	}
	fmt.Fprintf(w, "%d revoked (digest %s) in:\n", r.Entries, r.Digest)
	for _, name := range r.Files {
		fmt.Fprintf(w, "  %s\n", name)
	}
	_, err := fmt.Fprintf(w, "\n%s\n", r.Next)
	return err
}

func (t *tool) certsRevoke() *cobra.Command {
	var o certs
	c := &cobra.Command{
		Use: "revoke NAME|FILE...", Short: "Add certificates to the revocation list", Long: revokeHelp,
		Example: "  quoratectl certs revoke --dir cluster/ca support/pay/bob\n" +
			"  quoratectl certs revoke --dir cluster/ca cluster/ca/billing-system.crt",
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) == 0 {
				return cli.Usagef("expected an identity like operator/ann, or a certificate file")
			}
			result, err := o.revoke(args, c.ErrOrStderr())
			if err != nil {
				return err
			}
			return t.print(c, result, result.draw)
		},
	}
	c.Flags().StringVar(&o.dir, "dir", "certs", "directory of the CA and its certificates")
	c.Flags().BoolVar(&o.force, "force", false,
		"accept a FILE from another CA, the CA's own certificate, or a serial number that two people share")
	return c
}

// revoke lists all of the arguments, or none.
func (o *certs) revoke(args []string, stderr io.Writer) (r revocationResult, err error) {
	dir, err := revoke.Open(o.dir)
	if err != nil {
		return r, cli.Fail(cli.Usage, err, "Specify the CA's directory, like --dir cluster/ca.")
	}
	unlock, err := o.lockList()
	if err != nil {
		return r, err
	}
	defer unlock()
	list, err := revoke.ReadList(o.dir)
	if err != nil {
		return r, cli.Fail(cli.Usage, err, "Nothing was revoked. Correct that file, and try again.")
	}
	for _, arg := range args {
		target, err := dir.Find(arg, o.force)
		if err != nil {
			return r, cli.Fail(cli.Usage, err, "Nothing was revoked.")
		}
		list.Add(target)
		r.Revoked = append(r.Revoked, target)
	}
	text := list.Text()
	parsed, err := revoke.Parse(text)
	if err != nil {
		return r, err
	}
	var copies []file
	for _, path := range list.Files {
		copies = append(copies, file{path: path, text: []byte(text), mode: 0o644})
	}
	if err := replaceFiles(copies...); err != nil {
		return r, err
	}
	for _, warning := range list.Warnings {
		fmt.Fprintln(stderr, "warning:", warning)
	}
	for _, s := range parsed.Suspects(dir.Certificates...) {
		fmt.Fprintf(stderr, "warning: line %d of %s looks like a mistake: %s\n", s.Line, list.Files[0], s.Reason)
	}
	r.Files = list.Files
	r.Entries, r.Digest, _ = parsed.Status()
	r.Next = "Now distribute the list: copy it to the revoked_file of every coordinator and agent.\n" +
		"Access ends only then. Check that quoratectl doctor shows this digest."
	return r, nil
}

// lockList keeps two concurrent revocations from overwriting each other.
func (o *certs) lockList() (unlock func(), err error) {
	lock := o.path(site.RevokedFile + ".lock")
	err = os.Mkdir(lock, 0o700)
	if errors.Is(err, fs.ErrExist) {
		return nil, cli.Fail(cli.Conflict, errors.New("another certs revoke is running; nothing was revoked"),
			"Try again. If none is running, remove "+lock+".")
	}
	return func() { _ = os.Remove(lock) }, err // the next run reports a lock that stays
}

// warnOfRevoked warns of new certificates that will be refused, because their identity is on the list.
func (o *certs) warnOfRevoked(made []issued, stderr io.Writer) {
	path := o.path(site.RevokedFile)
	text, _ := smallfile.ReadText(path, smallfile.PEM) // there may be no list
	list, _ := revoke.Parse(text)                      // its valid lines count
	for _, m := range made {
		if err := list.Check(site.ParseCertificate(m.pem.Cert)); err != nil {
			fmt.Fprintf(stderr, "warning: %v in %s, so its new certificate is refused too; use another name\n", err, path)
		}
	}
}
