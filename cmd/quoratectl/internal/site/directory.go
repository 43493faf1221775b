package site

import (
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/quorate/quorate/cmd/internal/smallfile"
	"github.com/quorate/quorate/coordinator/identity"
)

// The names of the settings in a machine's directory.
const (
	agentFile       = "agent.yaml"
	coordinatorFile = "coordinator.yaml"
)

// Exists reports whether init has written a directory.
func Exists(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, CAFolder, "ca.crt"))
	return err == nil
}

// load reads a directory that init has written, and the operator may have edited since. The settings and certificates
// are its only record of the cluster.
func load(dir string) (*builder, error) {
	b := &builder{Site: &Site{dir: dir}, files: map[string]File{}}
	if err := b.readFiles(); err != nil {
		return nil, err
	}
	b.caCert = b.files[path.Join(CAFolder, "ca.crt")].Text
	key, hasKey := b.files[path.Join(CAFolder, "ca.key")]
	if !hasKey {
		return nil, errors.New("ca/ca.key is missing; put it back from where you keep it, because it signs certificates")
	}
	var err error
	b.ca, err = identity.ReadAuthority(identity.PEM{Cert: b.caCert, Key: key.Text})
	if err != nil {
		return nil, fmt.Errorf("%s: %w", CAFolder, err)
	}
	for _, name := range slices.Sorted(maps.Keys(b.files)) {
		switch dir, file, _ := strings.Cut(name, "/"); file {
		case coordinatorFile:
			err = b.loadCoordinator(dir)
		case agentFile:
			err = b.loadAgent(dir)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
	}
	if len(b.Coordinators) == 0 || len(b.Agents) == 0 {
		return nil, errors.New("it lacks the directories of the coordinators or of the agents; restore it from a backup")
	}
	b.listRegions()
	return b, b.checkLocal()
}

// readFiles reads the files of the subdirectories. It leaves out hidden ones like those of git, the data of a local
// cluster, and large ones like packages and backups.
func (b *builder) readFiles() error {
	//nolint:wrapcheck // it names the file
	return fs.WalkDir(os.DirFS(b.dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return err
		}
		isData, _ := path.Match("*/data", name)
		isSkipped := isData || entry.Name()[0] == '.'
		if entry.IsDir() && isSkipped {
			return fs.SkipDir
		}
		full := filepath.Join(b.dir, name)
		about, err := os.Stat(full)
		if err != nil || isSkipped || !about.Mode().IsRegular() || about.Size() > int64(smallfile.PEM) {
			return nil //nolint:nilerr // a broken link is no file of a machine
		}
		f := File{Path: name, Mode: about.Mode().Perm()}
		if base := path.Base(name); base == agentFile || base == coordinatorFile {
			text, readErr := smallfile.ReadText(full, smallfile.Settings)
			f.Text, err = []byte(strings.ReplaceAll(text, "\r\n", "\n")), readErr
		} else {
			f.Text, err = smallfile.Read(full, smallfile.PEM)
		}
		b.files[name] = f
		return err //nolint:wrapcheck // it names the file
	})
}

// processSettings are the settings that say where a process runs.
type processSettings struct {
	Node, Region, Redis string
	Cert                string `yaml:"tls_cert"`
	Advertised          string `yaml:"grpc_advertise"`
	HTTP                string `yaml:"http_addr"`
	GRPC                string `yaml:"grpc_addr"`
	Raft                string `yaml:"raft_addr"`
	Admin               string `yaml:"admin_addr"`
	API                 string `yaml:"api_addr"`
}

// loadProcess returns the settings of a process, and its certificate.
func (b *builder) loadProcess(dir, name string) (s processSettings, cert *x509.Certificate, err error) {
	if err := b.settingsIn(dir, name).decode(&s); err != nil {
		return s, nil, err
	}
	cert = ParseCertificate(b.files[path.Join(dir, path.Base(s.Cert))].Text)
	if cert == nil {
		return s, nil, fmt.Errorf("its tls_cert %q is not a certificate in the same directory", s.Cert)
	}
	return s, cert, nil
}

func (b *builder) loadCoordinator(dir string) error {
	s, _, err := b.loadProcess(dir, coordinatorFile)
	if err != nil {
		return err
	}
	m, port, err := parseAddress(s.Advertised, coordinatorPort)
	if err != nil {
		return fmt.Errorf("grpc_advertise: %w", err)
	}
	c := Coordinator{
		Node: s.Node, GRPC: port, Raft: portOf(s.Raft, port+1), Admin: portOf(s.Admin, 0), API: portOf(s.API, 0),
	}
	c.Machine, err = machineIn(dir, m.Host, port)
	b.Coordinators = append(b.Coordinators, c)
	return err
}

func (b *builder) loadAgent(dir string) error {
	s, cert, err := b.loadProcess(dir, agentFile)
	if err != nil {
		return err
	}
	id, err := identity.Of(cert)
	if err != nil {
		return fmt.Errorf("tls_cert: %w", err)
	}
	a := Agent{Region: s.Region, Name: id.Name, Redis: s.Redis}
	a.HTTP = portOf(s.HTTP, agentPort)
	a.GRPC = portOf(s.GRPC, 0)
	a.Admin = portOf(s.Admin, 0)
	for _, host := range append(HostsOf(cert), dir) {
		a.Machine, err = machineIn(dir, host, a.HTTP)
		if err == nil {
			break
		}
	}
	b.Agents = append(b.Agents, a)
	return err
}

// machineIn returns the machine of a directory, given the host and the first port of one of its processes.
func machineIn(dir, host string, port int) (Machine, error) {
	for _, m := range []Machine{{Host: host}, {Host: host, port: port}} {
		if m.Folder() == dir && checkHost(host) == nil {
			return m, nil
		}
	}
	return Machine{}, fmt.Errorf("it is for the host %s, but not in the directory of that name; rename the directory, "+
		"or move it elsewhere if it is a copy", host)
}

// portOf returns the port of a listen address, or fallback if it has none.
func portOf(address string, fallback int) int {
	_, text, _ := net.SplitHostPort(address)
	if port, err := strconv.Atoi(text); err == nil {
		return port
	}
	return fallback
}

func (b *builder) settingsIn(dir, name string) settings {
	return settings(b.files[path.Join(dir, name)].Text)
}

// ParseCertificate returns the first certificate in PEM text, or nil.
func ParseCertificate(text []byte) *x509.Certificate {
	block, _ := pem.Decode(text)
	if block == nil {
		return nil
	}
	c, _ := x509.ParseCertificate(block.Bytes) // nil after an error
	return c
}

// HostsOf returns the names and IP addresses for which a certificate is valid.
func HostsOf(c *x509.Certificate) []string {
	hosts := slices.Clone(c.DNSNames)
	for _, ip := range c.IPAddresses {
		hosts = append(hosts, ip.String())
	}
	return hosts
}
