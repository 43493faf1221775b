// Package revoke prepares what `quoratectl certs revoke` writes: it looks certificates up, and merges the copies of the
// revocation list. It only reads files.
package revoke

import (
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/quorate/quorate/cmd/internal/smallfile"
	"github.com/quorate/quorate/cmd/internal/suggest"
	"github.com/quorate/quorate/coordinator/identity"
)

// Directory holds the certificates in a CA's directory. It needs no key.
type Directory struct {
	path string
	// cas are those of ca.crt. The first is the one that issues.
	cas []*x509.Certificate
	// Certificates are those of all files.
	Certificates []*x509.Certificate
}

// Target is something to revoke. Scripts depend on the JSON names.
type Target struct {
	// Entry is for the revocation list.
	Entry string `json:"entry"`
	// Covers says which certificates the entry revokes.
	Covers string `json:"covers"`
}

// Open reads a CA's directory.
func Open(dir string) (*Directory, error) {
	cas, err := readCertificates(filepath.Join(dir, "ca.crt"))
	if err != nil {
		return nil, fmt.Errorf("read CA: %w", err)
	}
	files, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	d := &Directory{path: dir, cas: cas}
	for _, f := range files {
		if filepath.Ext(f.Name()) == ".crt" {
			found, _ := readCertificates(filepath.Join(dir, f.Name())) // a damaged file must not stop other revocations
			d.Certificates = append(d.Certificates, found...)
		}
	}
	return d, nil
}

// readCertificates returns at least one certificate from a PEM file.
func readCertificates(file string) (all []*x509.Certificate, err error) {
	text, err := smallfile.ReadText(file, smallfile.PEM)
	if err != nil {
		return nil, err
	}
	for block, rest := pem.Decode([]byte(text)); block != nil; block, rest = pem.Decode(rest) {
		if block.Type != "CERTIFICATE" {
			continue
		}
		c, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		all = append(all, c)
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("%s contains no PEM certificate", file)
	}
	return all, nil
}

// Find looks up an identity or a certificate file. force accepts a file of another CA, and the CA's own.
func (d *Directory) Find(nameOrFile string, force bool) (Target, error) {
	var names []string
	for _, c := range d.Certificates {
		id, err := identity.Of(c)
		if err != nil {
			continue
		}
		if nameOrFile == id.Path() || nameOrFile == id.URI().String() {
			return Target{Entry: id.Path(), Covers: "all certificates of " + id.String()}, nil
		}
		names = append(names, id.Path())
	}
	if info, err := os.Stat(nameOrFile); err == nil && !info.IsDir() {
		return d.findFile(nameOrFile, force)
	}
	return Target{}, fmt.Errorf("%q is neither a file nor the name of a certificate in %s%s",
		nameOrFile, d.path, didYouMean(nameOrFile, names))
}

// didYouMean prefers the same person with another role or domain to a similar spelling.
func didYouMean(typed string, names []string) string {
	for _, name := range names {
		if strings.EqualFold(path.Base(name), path.Base(typed)) {
			return fmt.Sprintf("; did you mean %q?", name)
		}
	}
	return suggest.DidYouMean(typed, names)
}

func (d *Directory) findFile(file string, force bool) (Target, error) {
	chain, err := readCertificates(file)
	if err != nil {
		return Target{}, err
	}
	for i, issuer := range chain[1:] {
		if chain[i].CheckSignatureFrom(issuer) != nil {
			return Target{}, fmt.Errorf("%s contains unrelated certificates; put the one to revoke into its own file", file)
		}
	}
	c := chain[0]
	if err := d.checkSerial(file, chain, force); err != nil {
		return Target{}, err
	}
	switch {
	case force:
	case c.Equal(d.cas[0]):
		return Target{}, fmt.Errorf("%s is the CA in %s, so revoking it would lock out all that "+
			"this CA has issued, coordinators too; replace the CA first, or use --force", file, d.path)
	case !slices.ContainsFunc(chain, d.trusts):
		return Target{}, fmt.Errorf("%s was not issued by the CA in %s; if this cluster accepts it, use --force",
			file, d.path)
	}
	covers := fmt.Sprintf("one certificate of %q", c.Subject.CommonName)
	if c.IsCA {
		covers = fmt.Sprintf("the CA %q and all that it has issued", c.Subject.CommonName)
	}
	return Target{Entry: fmt.Sprintf("serial=%0*X", 2*len(c.SerialNumber.Bytes()), c.SerialNumber), Covers: covers}, nil
}

// checkSerial refuses a file whose serial number also belongs to another certificate. Serial numbers are unique only
// for each issuer, while the list matches them whatever the issuer. force never lets a person's file revoke a CA.
func (d *Directory) checkSerial(file string, chain []*x509.Certificate, force bool) error {
	c := chain[0]
	issuers := slices.Concat(d.cas, chain[1:]) // a version 1 certificate does not say that it is a CA
	isCA := func(x *x509.Certificate) bool { return x.IsCA || slices.ContainsFunc(issuers, x.Equal) }
	for _, other := range slices.Concat(issuers, d.Certificates) {
		if other.Equal(c) || other.SerialNumber.Cmp(c.SerialNumber) != 0 {
			continue
		}
		switch {
		case isCA(other) && !isCA(c):
			return fmt.Errorf("%s has the same serial number as the CA %q, so revoking it would lock out all that "+
				"this CA has issued; %s", file, other.Subject.CommonName, revokeByName(c))
		case !force:
			return fmt.Errorf("%s has the same serial number as the certificate of %q; %s, or use --force to revoke both",
				file, other.Subject.CommonName, revokeByName(c))
		}
	}
	return nil
}

// revokeByName advises how to revoke a certificate without its serial number.
func revokeByName(c *x509.Certificate) string {
	id, err := identity.Of(c)
	if err != nil {
		return "replace one of the two first"
	}
	return "revoke the name " + id.Path() + " instead"
}

func (d *Directory) trusts(c *x509.Certificate) bool {
	return slices.ContainsFunc(d.cas, func(ca *x509.Certificate) bool {
		return c.Equal(ca) || c.CheckSignatureFrom(ca) == nil
	})
}
