package site

import (
	"bytes"
	"crypto/x509"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/identity"
)

// certificateName returns the name of the files of a subject like agent/eu/eu-1, without .crt and .key.
func certificateName(subject string) string { return strings.ReplaceAll(subject, "/", "-") }

// isPartOf reports whether a file name is that of a certificate, or of its key.
func isPartOf(name string, cert *x509.Certificate) bool {
	id, _ := identity.Of(cert)
	return strings.TrimSuffix(name, path.Ext(name)) == certificateName(id.Path())
}

// holding is an identity whose private key is in the directory.
type holding struct {
	id    identity.ID
	hosts []string
	// copies are the paths of its certificates, without .crt. The CA has one, usually without the key.
	copies []string
	hasKey bool
}

// holdings returns the identities of the cluster that have a certificate in the directory, by their paths.
func (b *builder) holdings() map[string]*holding {
	all := map[string]*holding{}
	for _, name := range slices.Sorted(maps.Keys(b.files)) {
		base, isCert := strings.CutSuffix(name, ".crt")
		cert := ParseCertificate(b.files[name].Text)
		_, isInCA := b.files[path.Join(path.Dir(name), "ca.key")]
		isOfFormerCA := isInCA && path.Dir(name) != CAFolder
		if !isCert || cert == nil || cert.IsCA || isOfFormerCA {
			continue
		}
		id, err := identity.Of(cert)
		if err != nil || id.Domain != b.ca.Domain {
			continue // the operator has it from elsewhere, as for HTTPS
		}
		if all[id.Path()] == nil {
			all[id.Path()] = &holding{id: id}
		}
		h := all[id.Path()]
		_, hasKey := b.files[base+".key"]
		h.hasKey = h.hasKey || hasKey
		h.copies = append(h.copies, base)
		h.hosts = withMissing(h.hosts, HostsOf(cert))
	}
	return all
}

func withMissing(all, more []string) []string {
	for _, text := range more {
		if !slices.Contains(all, text) {
			all = append(all, text)
		}
	}
	return all
}

// renewCertificates reissues the certificates of coordinators that lack one of APINames. With all, it reissues each
// certificate whose key is in the directory, unless its identity is revoked.
func (u updater) renewCertificates(all bool) error {
	revoked := new(identity.Revocations)
	list := path.Join(CAFolder, RevokedFile)
	if err := revoked.Load(func() (string, error) { return string(u.files[list].Text), nil }); err != nil {
		return fmt.Errorf("%s: %w", list, err)
	}
	holdings := u.holdings()
	for _, name := range slices.Sorted(maps.Keys(holdings)) {
		h := holdings[name]
		hosts := h.hosts
		if h.id.Role == identity.Coordinator {
			hosts = withMissing(slices.Clone(hosts), u.APINames)
		}
		isDue := all || len(hosts) > len(h.hosts)
		if isDue && h.hasKey && revoked.CheckID(h.id) == nil {
			if err := u.reissue(h, hosts); err != nil {
				return err
			}
		}
	}
	return nil
}

// reissue replaces every copy of a certificate and of its key.
func (u updater) reissue(h *holding, hosts []string) error {
	pem, err := u.ca.Issue(h.id, hosts, year)
	if err != nil {
		return fmt.Errorf("renew %s: %w", h.id.Path(), err)
	}
	isOnMachine := false
	var ownCopy string
	for _, base := range h.copies {
		dir, name := path.Split(base)
		dir = path.Clean(dir)
		if trusted, ok := u.files[path.Join(dir, "ca.crt")]; ok && !bytes.Contains(trusted.Text, bytes.TrimSpace(u.caCert)) {
			return fmt.Errorf("%s lacks the certificate of the CA, so the cluster would refuse new certificates; "+
				"see docs/security.md#replace-the-ca", trusted.Path)
		}
		u.add(dir, name+".crt", pem.Cert, publicMode)
		if _, hasKey := u.files[base+".key"]; hasKey {
			u.add(dir, name+".key", pem.Key, secretMode)
			ownCopy = base
		}
		isOnMachine = isOnMachine || slices.ContainsFunc(u.Machines(), func(m Machine) bool { return m.Folder() == dir })
	}
	u.add(CAFolder, certificateName(h.id.Path())+".crt", pem.Cert, publicMode)
	if !isOnMachine && path.Dir(ownCopy) != OperatorFolder {
		u.renewedForOthers = append(u.renewedForOthers, ownCopy+".crt")
	}
	return nil
}
