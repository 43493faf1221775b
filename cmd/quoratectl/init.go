package main

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/quoratectl/internal/site"
)

const initHelp = "" +
	`Writes a directory for each machine, with its settings and certificate, and others for Redis, Prometheus,
the operator, the billing system and the applications. Then it prints what to copy and start. It only
writes files.

Run it again on the same --dir to add machines, to --replace one, or to --renew all certificates. It
keeps the CA, the secrets and your edits, and a new machine gets the settings of its kind. It prints
what to copy and restart, in a safe order. If it fails, it changes nothing. After you have deleted the
directory of a machine, run it without flags, to take that machine off all lists.

Use host names that all machines can reach. A machine can run a coordinator and an agent. For two of
a kind on one machine, add a port. A coordinator at HOST:7700 uses 7700, 7701, 7780 and 7790; an agent
at HOST:8100 uses 8100 to 8102.

Put the coordinators in three regions. With two regions, put the third coordinator at a third site,
or else two in the busier region and one in the other: see docs/install.md.

If all machines are localhost, the cluster runs where the files are written.`

// twoRegionAdvice is printed for any two-region cluster, because init does not know where the coordinators run.
const twoRegionAdvice = `
With two regions, run one coordinator in each and one at a third site, so that a quorum survives the loss
of either region. Without a third site, run two in the busier region and one in the other, which can take
over with "quorate-coordinator recover". Never run all in one region: see docs/install.md.
`

const initExample = `  quoratectl init --coordinators c1.example.com,c2.example.com,c3.example.com \
    --agents us=us-1.example.com,us=us-2.example.com,eu=eu-1.example.com,eu=eu-2.example.com \
    --redis us=redis://redis-us.example.com:6379 --redis eu=redis://redis-eu.example.com:6379
  quoratectl init --coordinators localhost:7600,localhost:7700,localhost:7800 \
    --agents us=localhost:8100,eu=localhost:8200 --redis us=embedded --redis eu=embedded
  quoratectl init --agents ap=ap-1.example.com --redis ap=redis://redis-ap.example.com:6379
  quoratectl init --replace c3.example.com=c4.example.com
  quoratectl init --renew`

func (t *tool) initCommand() *cobra.Command {
	var request site.Request
	var dir, trustDomain, operator string
	c := &cobra.Command{
		Use: "init", Short: "Write or update the settings, certificates and secrets of a cluster", Args: cobra.NoArgs,
		Long: initHelp, Example: initExample,
		RunE: func(c *cobra.Command, _ []string) error {
			var err error
			request.Dir, err = filepath.Abs(dir)
			if err != nil {
				return cli.Fail(cli.Usage, err, "")
			}
			if site.Exists(dir) {
				return t.updateSite(c, dir, request)
			}
			if request.Renew || len(request.Replace) > 0 {
				return cli.Fail(cli.Usage, fmt.Errorf("%s has no cluster to change", dir),
					"Specify the directory of the first init with --dir.")
			}
			s, err := site.New(request)
			if err != nil {
				return cli.Fail(cli.Usage, err, "See "+c.CommandPath()+" --help.")
			}
			files, err := s.Files(trustDomain, operator)
			if err != nil {
				return cli.Fail(cli.Usage, err, "")
			}
			if err := writeNewSite(dir, files); err != nil {
				return cli.Fail(cli.Usage, err, "Nothing was written. Choose another directory with --dir.")
			}
			result := struct {
				Folders []site.Folder `json:"folders"`
			}{s.Folders(dir)}
			return t.print(c, result, func(w io.Writer) error { return printFolders(w, s, result.Folders) })
		},
	}
	f := c.Flags()
	f.StringSliceVar(&request.Coordinators, "coordinators", nil,
		"coordinator hosts, as HOST,HOST,HOST; NODE=HOST sets a node's name (default names: n1, n2, …)")
	f.StringSliceVar(&request.Agents, "agents", nil, "agent hosts with their regions, as REGION=HOST,…")
	f.StringArrayVar(&request.Redis, "redis", nil,
		"Redis of a region as REGION=URL, once for each (default: the one on the machine of the region's only agent)")
	f.StringSliceVar(&request.TrustedProxies, "trusted-proxies", nil,
		"networks of the load balancers in front of your gateways, like 10.0.0.0/8")
	f.StringArrayVar(&request.Replace, "replace", nil, "replace a machine, as OLD_HOST=NEW_HOST")
	f.BoolVar(&request.Renew, "renew", false, "renew all certificates whose keys are in --dir")
	f.StringSliceVar(&request.APINames, "api-name", nil,
		"additional host name of the billing API, like that of a load balancer in front of the coordinators")
	f.StringVar(&request.WebhookURL, "webhook-url", "", "URL of the webhook that receives billing events")
	f.StringVar(&dir, "dir", "cluster", "output directory")
	f.StringVar(&operator, "operator", "admin", "your user name, as shown in the audit log")
	f.StringVar(&trustDomain, "trust-domain", "quorate.internal", "name of the cluster in its certificates")
	return c
}

// writeNewSite writes the files into a new or empty directory.
func writeNewSite(dir string, files map[string]site.File) error {
	switch entries, err := os.ReadDir(dir); {
	case len(entries) > 0:
		return fmt.Errorf("%s is not empty, and has no cluster's ca/ca.crt", dir)
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	// The CA's directory fails another init that is running concurrently.
	ca := filepath.Join(dir, site.CAFolder)
	if err := os.Mkdir(ca, 0o700); err != nil {
		return err
	}
	if err := writeSite(dir, files); err != nil {
		return errors.Join(err, os.Remove(ca))
	}
	return nil
}

// writeSite writes all files or none. On error, it removes the directories that it has created.
func writeSite(dir string, files map[string]site.File) (err error) {
	created := map[string]bool{}
	defer func() {
		for parent := range created {
			if err != nil {
				err = errors.Join(err, os.RemoveAll(parent))
			}
		}
	}()
	var all []file
	for _, f := range files {
		path := filepath.Join(dir, f.Path)
		for parent := filepath.Dir(f.Path); parent != "."; parent = filepath.Dir(parent) {
			if _, err := os.Lstat(filepath.Join(dir, parent)); errors.Is(err, fs.ErrNotExist) {
				created[filepath.Join(dir, parent)] = true
			}
		}
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			return err
		}
		if about, err := os.Stat(path); err == nil && about.IsDir() {
			return fmt.Errorf("%s is a directory", path)
		}
		all = append(all, file{path: path, text: f.Text, mode: f.Mode})
	}
	return replaceFiles(all...)
}

func printFolders(w io.Writer, s *site.Site, folders []site.Folder) error {
	if !s.Local {
		fmt.Fprint(w, "These commands are for machines that have quorate's Debian package. "+
			"Start all coordinators: they wait for each other.\n\n")
	}
	for _, f := range folders {
		fmt.Fprintf(w, "%s is for %s\n", f.Path, f.For)
		for _, command := range f.Commands {
			fmt.Fprintf(w, "  %s\n", command)
		}
	}
	if len(s.Regions) == 2 && !s.Local {
		fmt.Fprint(w, twoRegionAdvice)
	}
	_, err := fmt.Fprintln(w,
		"\nThe certificates are valid for one year. quoratectl doctor warns two weeks before they expire.")
	return err
}
