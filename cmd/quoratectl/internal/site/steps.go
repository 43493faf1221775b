package site

import (
	"fmt"
	"path"
	"regexp"
	"strings"
)

// Folder is one folder of a site, and what to do with it.
type Folder struct {
	Path string `json:"path"`
	For  string `json:"for"`
	// Commands are for a shell, in the directory where quoratectl init has run.
	Commands []string `json:"commands"`
}

// Folders returns the folders in the order in which they are used. dir is the site's folder as the operator has
// typed it.
func (s *Site) Folders(dir string) (all []Folder) {
	for _, m := range s.Machines() {
		all = append(all, s.machineFolder(dir, m))
	}
	billing := path.Join(dir, BillingFolder)
	first := s.Coordinators[0]
	call := fmt.Sprintf("curl --cacert %s --cert %s --key %s %s",
		word(path.Join(billing, "ca.crt")),
		word(path.Join(billing, "billing-system.crt")),
		word(path.Join(billing, "billing-system.key")),
		word("https://"+first.Address(first.API)+"/v1/events"))
	return append(all,
		Folder{
			Path: path.Join(dir, OperatorFolder), For: "you; its ctl is quoratectl for this cluster",
			Commands: []string{word(path.Join(dir, OperatorFolder, "ctl")) + " doctor"},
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
	remote := "root@" + m.Host
	if !s.Local {
		target := remote
		if strings.Contains(m.Host, ":") {
			target = "root@[" + m.Host + "]"
		}
		files := word(f.Path)
		if s.Packaged(m) { // the folder exists there
			files += "/*"
		}
		f.Commands = append(f.Commands, "scp -rp "+files+" "+word(target+":"+s.ConfigDir(m)))
	}
	if s.Packaged(m) {
		start := fmt.Sprintf("chown -R quorate %s && systemctl enable --now quorate-%s",
			s.ConfigDir(m), strings.Join(programs, " quorate-"))
		f.Commands = append(f.Commands, "ssh "+remote+" "+word(start))
		return f
	}
	for _, p := range programs {
		start := fmt.Sprintf("quorate-%s --config %s", p, word(path.Join(s.ConfigDir(m), p+".yaml")))
		if !s.Local {
			start = "ssh " + remote + " " + word(start)
		}
		f.Commands = append(f.Commands, start+" &")
	}
	return f
}

var plainWord = regexp.MustCompile(`^[\w@:./-]+$`)

// word quotes a text for a shell, if it needs that.
func word(text string) string {
	if plainWord.MatchString(text) {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}
