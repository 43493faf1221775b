package site

import (
	"bytes"
	"crypto/rand"
	"embed"
	"encoding/base64"
	"errors"
	"io/fs"
	"path"
	"strconv"
	"strings"
	"text/template"
	"time"

	"github.com/quorate/quorate/coordinator/identity"
)

// The output directories that do not belong to a machine.
const (
	CAFolder         = "ca"
	OperatorFolder   = "operator"
	BillingFolder    = "billing"
	ClientsFolder    = "clients"
	RedisFolder      = "redis"
	PrometheusFolder = "prometheus"
)

// RevokedFile is the name of the revocation list, in the directories of the CA and of each machine.
const RevokedFile = "revoked"

const emptyRevokedFile = "# Revoked certificates. Add to this list with `quoratectl certs revoke`.\n"

// File is a generated file. Its path is relative to the output directory.
type File struct {
	Path string
	Text []byte
	Mode fs.FileMode
}

const (
	publicMode     fs.FileMode = 0o644
	secretMode     fs.FileMode = 0o600
	executableMode fs.FileMode = 0o755
)

// Lifetimes of certificates, as in quoratectl certs.
const (
	year       = 365 * 24 * time.Hour
	caLifetime = 10 * year
)

//go:embed templates
var templateFiles embed.FS

var templates = template.Must(template.New("").Funcs(template.FuncMap{
	"quote": strconv.Quote, "path": path.Join, "join": strings.Join,
}).ParseFS(templateFiles, "templates/*"))

// builder collects a site's files, and any errors from generating them.
type builder struct {
	*Site
	ca     *identity.Authority
	caCert []byte
	// files is keyed by path.
	files    map[string]File
	problems []error
}

// Files generates a new CA and new secrets, and returns all files by path. operator is the name in the operator's
// certificate.
func (s *Site) Files(trustDomain, operator string) (map[string]File, error) {
	ca, pem, err := identity.NewAuthority(trustDomain, caLifetime)
	if err != nil {
		return nil, err
	}
	b := &builder{Site: s, ca: ca, caCert: pem.Cert, files: map[string]File{}}
	b.add(CAFolder, "ca.crt", pem.Cert, publicMode)
	b.add(CAFolder, "ca.key", pem.Key, secretMode)
	b.add(CAFolder, RevokedFile, []byte(emptyRevokedFile), publicMode)
	for _, m := range s.Machines() {
		b.add(m.Folder(), RevokedFile, []byte(emptyRevokedFile), publicMode)
	}

	key := make([]byte, 32)
	_, _ = rand.Read(key) // it never fails
	// A server's file is a list, which must end in a line break so that a secret can be appended. An application's
	// file has none, because scripts put its contents into a header.
	webhookSecret := "whsec_" + base64.StdEncoding.EncodeToString(key)
	clientToken := rand.Text() + rand.Text()

	for _, c := range s.Coordinators {
		name := b.issueCertificate(c.Folder(), "coordinator/"+c.Node, append([]string{c.Host}, s.APINames...)...)
		b.render(c.Folder(), coordinatorFile, secretMode, name, c)
		b.add(c.Folder(), "webhook.secret", []byte(webhookSecret+"\n"), secretMode)
	}
	passwords := map[string][]byte{}
	for _, region := range s.Regions {
		passwords[region] = newRedisPassword()
	}
	for _, a := range s.Agents {
		if s.HasRedisPassword(a) {
			b.add(a.Folder(), redisPasswordFile, passwords[a.Region], secretMode)
		}
		name := b.issueCertificate(a.Folder(), "agent/"+a.Region+"/"+a.Name, a.Host)
		b.render(a.Folder(), agentFile, secretMode, name, a)
		b.add(a.Folder(), "client-token", []byte(clientToken+"\n"), secretMode)
	}
	b.render(OperatorFolder, "ctl", executableMode, b.issueCertificate(OperatorFolder, "operator/"+operator), nil)
	b.issueCertificate(BillingFolder, "billing/system")
	b.add(BillingFolder, "webhook.secret", []byte(webhookSecret), secretMode)
	b.add(ClientsFolder, "client-token", []byte(clientToken), secretMode)
	b.addRedisFiles(s.Agents)
	b.addPrometheusFiles()
	return b.files, errors.Join(b.problems...)
}

func (b *builder) add(dir, name string, text []byte, mode fs.FileMode) {
	f := File{Path: path.Join(dir, name), Text: text, Mode: mode}
	b.files[f.Path] = f
}

// issueCertificate adds a certificate, its key and the CA certificate to dir, and returns the base name of the first
// two. The CA directory also gets the certificate, because a renewal copies the hosts from it.
func (b *builder) issueCertificate(dir, subject string, hosts ...string) string {
	id, err := identity.Parse(b.ca.Domain, subject)
	if err != nil {
		b.problems = append(b.problems, err)
		return ""
	}
	pem, err := b.ca.Issue(id, hosts, year)
	b.problems = append(b.problems, err)
	name := certificateName(id.Path())
	b.add(dir, name+".crt", pem.Cert, publicMode)
	b.add(dir, name+".key", pem.Key, secretMode)
	b.add(dir, "ca.crt", b.caCert, publicMode)
	b.add(CAFolder, name+".crt", pem.Cert, publicMode)
	return name
}

// render executes a template for one process, and adds the result to dir.
func (b *builder) render(dir, name string, mode fs.FileMode, certificate string, process any) {
	b.add(dir, name, b.execute(name, certificate, process), mode)
}

func (b *builder) execute(template, certificate string, process any) []byte {
	var text bytes.Buffer
	data := map[string]any{"Site": b.Site, "Certificate": certificate, "Process": process}
	b.problems = append(b.problems, templates.ExecuteTemplate(&text, template, data))
	return text.Bytes()
}
