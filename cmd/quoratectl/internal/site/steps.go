package site

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/text/shell"
)

// Folder is one output directory, with instructions for using it.
type Folder struct {
	Path string `json:"path"`
	For  string `json:"for"`
	// Commands are shell commands, relative to the directory in which quoratectl init ran.
	Commands []string `json:"commands"`
}

// Folders returns the output directories in the order in which they are needed. dir is the value of --dir, as typed.
func (s *Site) Folders(dir string) (all []Folder) {
	if slices.ContainsFunc(s.Agents, s.HasRedisPassword) {
		all = append(all, Folder{
			Path: path.Join(dir, RedisFolder), For: "Redis: the lines for each region's redis.conf, with its password",
			Commands: []string{},
		})
	}
	for _, m := range s.Machines() {
		all = append(all, s.machineFolder(dir, m))
	}
	billing := path.Join(dir, BillingFolder)
	first := s.Coordinators[0]
	call := fmt.Sprintf("curl --cacert %s --cert %s --key %s %s",
		shell.Quote(path.Join(billing, "ca.crt")),
		shell.Quote(path.Join(billing, "billing-system.crt")),
		shell.Quote(path.Join(billing, "billing-system.key")),
		shell.Quote("https://"+first.Address(first.API)+"/v1/events"))
	return append(all,
		Folder{
			Path: path.Join(dir, OperatorFolder), For: "you; its ctl is quoratectl for this cluster",
			Commands: []string{shell.Quote(path.Join(dir, OperatorFolder, "ctl")) + " doctor"},
		},
		Folder{
			Path: path.Join(dir, PrometheusFolder), For: "Prometheus: its jobs, and their targets", Commands: []string{},
		},
		Folder{
			Path: billing, For: "your billing system: its certificate, and the secret that signs webhooks",
			Commands: []string{call},
		},
		Folder{
			Path: path.Join(dir, ClientsFolder), For: "your applications: the token for costs and refunds",
			Commands: []string{},
		},
		Folder{
			Path: path.Join(dir, CAFolder), For: "safekeeping, off your servers: its key can issue any certificate",
			Commands: []string{},
		})
}

func (s *Site) machineFolder(dir string, m Machine) Folder {
	var processes, programs []string
	for _, c := range s.Coordinators {
		if c.Machine == m {
			processes = append(processes, "coordinator "+c.Node)
			programs = append(programs, "coordinator")
		}
	}
	for _, a := range s.Agents {
		if a.Machine == m {
			processes = append(processes, fmt.Sprintf("agent %s, with Redis at %s", a.Name, a.Redis))
			programs = append(programs, "agent")
		}
	}
	f := Folder{Path: path.Join(dir, m.Folder()), For: strings.Join(processes, " and ")}
	if !s.Local {
		files := shell.Quote(f.Path)
		if s.Packaged(m) { // the package has already created the directory
			files += "/*"
		}
		f.Commands = append(f.Commands, "scp -rp "+files+" "+shell.Quote(s.target(m)))
	}
	if s.Packaged(m) {
		start := fmt.Sprintf("chown -R quorate %s && systemctl enable --now quorate-%s",
			s.ConfigDir(m), strings.Join(programs, " quorate-"))
		f.Commands = append(f.Commands, ssh(m, start))
		return f
	}
	for _, p := range programs {
		start := fmt.Sprintf("quorate-%s --config %s", p, shell.Quote(path.Join(s.ConfigDir(m), p+".yaml")))
		if !s.Local {
			start = ssh(m, start)
		}
		f.Commands = append(f.Commands, start+" &")
	}
	return f
}

// target returns a machine's directory of settings, as scp takes it.
func (s *Site) target(m Machine) string {
	host := m.Host
	if strings.Contains(host, ":") {
		host = "[" + host + "]"
	}
	return "root@" + host + ":" + s.ConfigDir(m)
}

// ssh returns the command that runs a script on a machine.
func ssh(m Machine, script string) string { return "ssh root@" + m.Host + " " + shell.Quote(script) }
