package coordinator

import (
	"crypto/tls"
	"crypto/x509"
)

// warnOfNamelessAPI warns if the node's certificate has no host name. Coordinators and agents need none, but every
// HTTPS client of the billing API does.
func (n *Node) warnOfNamelessAPI() {
	if leaf := ownCertificate(n.cfg.ServerTLS); leaf != nil && len(leaf.DNSNames)+len(leaf.IPAddresses) == 0 {
		n.log.Warn("the certificate of this node has no host name, so HTTPS clients will refuse the billing API",
			"api_addr", n.cfg.APIAddr,
			"advice", "quoratectl certs issue coordinator/"+n.cfg.Node+" --force --host NAME")
	}
}

// ownCertificate returns the certificate that a server shows, or nil.
func ownCertificate(c *tls.Config) *x509.Certificate {
	var shown *tls.Certificate
	if c.GetCertificate != nil {
		shown, _ = c.GetCertificate(&tls.ClientHelloInfo{})
	} else if len(c.Certificates) > 0 {
		shown = &c.Certificates[0]
	}
	if shown == nil || len(shown.Certificate) == 0 {
		return nil
	}
	leaf, _ := x509.ParseCertificate(shown.Certificate[0])
	return leaf
}
