package main

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/smallfile"
	"github.com/quorate/quorate/cmd/quoratectl/internal/site"
	"github.com/quorate/quorate/coordinator/identity"
	"github.com/quorate/quorate/coordinator/text/shell"
)

const day = 24 * time.Hour

// certs has the flags that the commands share.
type certs struct {
	dir   string
	days  int
	force bool
}

func (o *certs) flags(c *cobra.Command, days int) {
	c.Flags().StringVar(&o.dir, "dir", "certs", "directory for certificates and keys")
	c.Flags().IntVar(&o.days, "days", days, "validity period in days")
	c.Flags().BoolVar(&o.force, "force", false, "overwrite existing files")
}

func (t *tool) certsCommand() *cobra.Command {
	c := cli.Group("certs", "Manage the cluster's mTLS certificates", t.certsInit(), t.certsIssue(), t.certsRevoke())
	c.Long = "Issues and revokes the mTLS certificates that authenticate coordinators, agents and operators.\n" +
		"These commands only write files. They need no running cluster."
	c.Example = "  quoratectl certs init\n" +
		"  quoratectl certs issue coordinator/n1 coordinator/n2 coordinator/n3 agent/us/us-1 agent/eu/eu-1 operator/ann"
	return c
}

func (t *tool) certsInit() *cobra.Command {
	var o certs
	var domain string
	c := &cobra.Command{
		Use: "init", Short: "Create the cluster's certificate authority (CA)", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if err := o.valid(); err != nil {
				return err
			}
			_, ca, err := identity.NewAuthority(domain, time.Duration(o.days)*day)
			if err != nil {
				return cli.Fail(cli.Usage, err, "")
			}
			made := pair{Cert: o.path("ca.crt"), Key: o.path("ca.key"), pem: ca}
			if err := o.write([]pair{made}); err != nil {
				return err
			}
			return t.print(c, made, func(w io.Writer) error {
				_, err := fmt.Fprintf(w, "%s  copy it to all machines\n%s  keep it secret and off your servers: "+
					"anyone who has it can issue any certificate\n\nNext, issue certificates: quoratectl certs issue --help\n",
					made.Cert, made.Key)
				return err
			})
		},
	}
	o.flags(c, 3650)
	c.Flags().StringVar(&domain, "trust-domain", "quorate.internal",
		"SPIFFE trust domain of the certificates, as in spiffe://NAME/quorate/operator/ann")
	return c
}

// pair is a certificate and its key, in files.
type pair struct {
	Cert string `json:"cert"`
	Key  string `json:"key"`
	pem  identity.PEM
}

func (p pair) files() []file {
	return []file{{path: p.Key, text: p.pem.Key, mode: 0o600}, {path: p.Cert, text: p.pem.Cert, mode: 0o644}}
}

// issued is a certificate of `certs issue`.
type issued struct {
	pair
	ID      string    `json:"id"`
	Expires time.Time `json:"expires"`
	// Serial is in hexadecimal, as revoked_file takes it.
	Serial string `json:"serial"`
	// For says who uses it, and Use how.
	For string `json:"for"`
	Use string `json:"use"`
	// Hosts are the names and addresses by which HTTPS clients accept it.
	Hosts []string `json:"hosts,omitempty"`
}

func (t *tool) certsIssue() *cobra.Command {
	var o certs
	var hosts []string
	c := &cobra.Command{
		Use: "issue ROLE/NAME...", Short: "Issue certificates for coordinators, agents and operators",
		Long: "Issues a certificate for each argument:\n\n" +
			"  coordinator/NODE   a coordinator, which holds all data; NODE is its --node\n" +
			"  agent/REGION/NAME  an agent, which may act for its region and read the rules; a region's agents\n" +
			"                     can share it\n" +
			"  reader/NAME        a user who may read everything, including customers' usage, and take backups\n" +
			"  support/NAME       a reader who may also give any amount of prepaid credit; set, reset and remove\n" +
			"                     customers' limits; block and unblock them; renew their periods; and set,\n" +
			"                     import and remove their records\n" +
			"  operator/NAME      a user who may do all that, and also change rules, regions, nodes and the\n" +
			"                     cluster version, erase customers, and send costs and refunds to agents\n" +
			"  billing/NAME       a service that may read usage and events; give any amount of prepaid credit;\n" +
			"                     read, set, import and remove customer records; renew periods; and block,\n" +
			"                     unblock and erase customers\n" +
			"  client/NAME        an application that may send checks, costs, overrides and refunds to agents\n\n" +
			"To restrict operator, support, billing or reader to one domain, write ROLE/DOMAIN/NAME, like\n" +
			"operator/shop/ci.\n\n" +
			"To rotate a certificate, issue it again with --force and replace the old files. Coordinators and\n" +
			"agents reload it without a restart. Without --host it keeps the hosts of the old one. The old\n" +
			"certificate stays valid until it expires; to revoke it, first pass its file to certs revoke.",
		Example: "  quoratectl certs issue coordinator/n1 agent/us/us-1 operator/ann",
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) == 0 {
				return cli.Fail(cli.Usage, errors.New("expected at least one identity, like operator/ann or agent/us/us-1"),
					"See "+c.CommandPath()+" --help.")
			}
			if err := o.valid(); err != nil {
				return err
			}
			ca, err := o.authority()
			if err != nil {
				return err
			}
			result := struct {
				CA           string   `json:"ca"`
				Certificates []issued `json:"certificates"`
			}{CA: o.path("ca.crt")}
			var files []pair
			for _, text := range args {
				made, err := o.issue(ca, text, hosts)
				if err != nil {
					return err
				}
				result.Certificates, files = append(result.Certificates, made), append(files, made.pair)
			}
			if err := o.write(files); err != nil {
				return err
			}
			o.warnOfRevoked(result.Certificates, c.ErrOrStderr())
			return t.print(c, result, func(w io.Writer) error {
				for _, m := range result.Certificates {
					fmt.Fprintf(w, "%s, valid until %s\n  files: %s %s %s\n  use:   %s\n", m.For, m.Expires.Format(time.DateOnly), m.Cert, m.Key, result.CA, m.Use)
					if len(m.Hosts) > 0 {
						fmt.Fprintf(w, "  hosts: %s\n", strings.Join(m.Hosts, " "))
					}
					fmt.Fprintf(w, "  serial: %s\n", m.Serial)
				}
				_, err := fmt.Fprintln(w,
					"\nCopy each identity's files to its machine. The key must be readable only by its owner.")
				return err
			})
		},
	}
	o.flags(c, 365)
	c.Flags().StringSliceVar(&hosts, "host", nil,
		"host name or IP address (SAN) that HTTPS clients verify: for coordinators with api_addr, and agents with TLS")
	return c
}

// issue makes one certificate, and writes no file.
func (o *certs) issue(ca *identity.Authority, text string, hosts []string) (issued, error) {
	id, err := identity.Parse(ca.Domain, text)
	if err != nil {
		return issued{}, cli.Fail(cli.Usage, err, "")
	}
	life := min(time.Duration(o.days)*day, time.Until(ca.Expires))
	if life <= 0 {
		return issued{}, cli.Fail(cli.No, fmt.Errorf("the CA %s expired on %s", o.path("ca.crt"),
			ca.Expires.Format(time.DateOnly)), "Create a new one: quoratectl certs init --dir DIRECTORY.")
	}
	name := o.path(strings.ReplaceAll(id.Path(), "/", "-"))
	existing, _ := smallfile.Read(name+".crt", smallfile.PEM) // usually there is none
	if old := site.ParseCertificate(existing); old != nil {
		// operator/shop/ci and operator/shop-ci have the same file name.
		if owner, err := identity.Of(old); err == nil && owner.Path() != id.Path() {
			err := fmt.Errorf("%s.crt belongs to %s, not to %s; nothing was written", name, owner.Path(), id.Path())
			return issued{}, cli.Fail(cli.Usage, err, "Choose another name, or move that certificate and its key.")
		}
		if len(hosts) == 0 {
			hosts = site.HostsOf(old)
		}
	}
	made, err := ca.Issue(id, hosts, life)
	if err != nil {
		return issued{}, err
	}
	m := issued{pair: pair{name + ".crt", name + ".key", made}, ID: id.URI().String(), Expires: time.Now().Add(life).UTC().Truncate(time.Second), For: id.String()}
	m.Hosts = hosts
	m.Serial = fmt.Sprintf("%X", site.ParseCertificate(made.Cert).SerialNumber.Bytes())
	program := "quoratectl"
	switch id.Role {
	case identity.Coordinator:
		program = "quorate-coordinator --node " + id.Name
	case identity.Agent:
		program = "quorate-agent --region " + id.Region
	case identity.Client:
		m.Use = shell.Join("curl", "--cert", m.Cert, "--key", m.Key, "--cacert", o.path("ca.crt"))
		return m, nil
	default:
	}
	m.Use = program + " " + shell.Join("--tls-cert", m.Cert, "--tls-key", m.Key, "--tls-ca", o.path("ca.crt"))
	return m, nil
}

func (o *certs) valid() error {
	if o.days < 1 || o.days > 36500 {
		return cli.Usagef("--days: expected 1 to 36500, got %d", o.days)
	}
	return nil
}

func (o *certs) path(name string) string { return filepath.Join(o.dir, name) }

// authority reads the CA.
func (o *certs) authority() (*identity.Authority, error) {
	cert, err1 := smallfile.Read(o.path("ca.crt"), smallfile.PEM)
	key, err2 := smallfile.Read(o.path("ca.key"), smallfile.PEM)
	if err := errors.Join(err1, err2); err != nil {
		return nil, cli.Fail(cli.Usage, fmt.Errorf("read CA: %w", err),
			"Create a CA with quoratectl certs init, or specify its directory with --dir.")
	}
	ca, err := identity.ReadAuthority(identity.PEM{Cert: cert, Key: key})
	if err != nil {
		return nil, cli.Fail(cli.Usage, fmt.Errorf("%s: %w", o.dir, err), "")
	}
	return ca, nil
}

// write writes all files, or none if one of them exists.
func (o *certs) write(pairs []pair) error {
	seen := map[string]bool{}
	for _, p := range pairs {
		if seen[p.Cert] {
			return cli.Usagef("two certificates would be written to %s", p.Cert)
		}
		seen[p.Cert] = true
		for _, name := range []string{p.Cert, p.Key} {
			if _, err := os.Lstat(name); !errors.Is(err, fs.ErrNotExist) && !o.force {
				return cli.Fail(cli.Usage, fmt.Errorf("%s already exists; nothing was written", name),
					"Replace it with --force, or choose another directory with --dir.")
			}
		}
	}
	if err := os.MkdirAll(o.dir, 0o700); err != nil {
		return fmt.Errorf("create directory: %w", err)
	}
	var files []file
	for _, p := range pairs {
		files = append(files, p.files()...)
	}
	return replaceFiles(files...)
}
