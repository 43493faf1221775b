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

// The folders that belong to no machine.
const (
	CAFolder       = "ca"
	OperatorFolder = "operator"
	BillingFolder  = "billing"
	ClientsFolder  = "clients"
)

// File is one file, with a path below the site's folder.
type File struct {
	Path string
	Text []byte
	Mode fs.FileMode
}

const (
	public  fs.FileMode = 0o644
	secret  fs.FileMode = 0o600
	program fs.FileMode = 0o755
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

// maker collects the files of a site, and the errors in making them.
type maker struct {
	*Site
	ca     *identity.Authority
	caCert []byte
	// files has each path once.
	files    map[string]File
	problems []error
}

// Files makes a new CA and new secrets, and returns all files by their paths. operator is the name in the
// operator's certificate.
func (s *Site) Files(trustDomain, operator string) (map[string]File, error) {
	ca, pem, err := identity.NewAuthority(trustDomain, caLifetime)
	if err != nil {
		return nil, err
	}
	m := &maker{Site: s, ca: ca, caCert: pem.Cert, files: map[string]File{}}
	m.add(CAFolder, "ca.crt", pem.Cert, public)
	m.add(CAFolder, "ca.key", pem.Key, secret)

	key := make([]byte, 32)
	_, _ = rand.Read(key) // it never fails
	webhookSecret := []byte("whsec_" + base64.StdEncoding.EncodeToString(key))
	clientToken := []byte(rand.Text() + rand.Text())

	for _, c := range s.Coordinators {
		name := m.certify(c.Folder(), "coordinator/"+c.Node, append([]string{c.Host}, s.APINames...)...)
		m.render(c.Folder(), "coordinator.yaml", secret, name, c)
		m.add(c.Folder(), "webhook.secret", webhookSecret, secret)
	}
	for _, a := range s.Agents {
		name := m.certify(a.Folder(), "agent/"+a.Region+"/"+a.Name, a.Host)
		m.render(a.Folder(), "agent.yaml", secret, name, a)
		m.add(a.Folder(), "client-token", clientToken, secret)
	}
	m.render(OperatorFolder, "ctl", program, m.certify(OperatorFolder, "operator/"+operator), nil)
	m.certify(BillingFolder, "billing/system")
	m.add(BillingFolder, "webhook.secret", webhookSecret, secret)
	m.add(ClientsFolder, "client-token", clientToken, secret)
	return m.files, errors.Join(m.problems...)
}

func (m *maker) add(folder, name string, text []byte, mode fs.FileMode) {
	f := File{Path: path.Join(folder, name), Text: text, Mode: mode}
	m.files[f.Path] = f
}

// certify adds a certificate, its key and that of the CA to a folder, and returns their name without the extension.
// The CA's folder gets the certificate too, because a renewal takes the hosts from it.
func (m *maker) certify(folder, who string, hosts ...string) string {
	id, err := identity.Parse(m.ca.Domain, who)
	if err != nil {
		m.problems = append(m.problems, err)
		return ""
	}
	pem, err := m.ca.Issue(id, hosts, year)
	m.problems = append(m.problems, err)
	name := strings.ReplaceAll(id.Path(), "/", "-")
	m.add(folder, name+".crt", pem.Cert, public)
	m.add(folder, name+".key", pem.Key, secret)
	m.add(folder, "ca.crt", m.caCert, public)
	m.add(CAFolder, name+".crt", pem.Cert, public)
	return name
}

// render adds the file of a template, for a process with a certificate.
func (m *maker) render(folder, name string, mode fs.FileMode, certificate string, process any) {
	var text bytes.Buffer
	data := map[string]any{"Site": m.Site, "Certificate": certificate, "Process": process}
	m.problems = append(m.problems, templates.ExecuteTemplate(&text, name, data))
	m.add(folder, name, text.Bytes(), mode)
}
