package site

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/text/shell"
)

// Step is one thing that the operator has to do after an Update.
type Step struct {
	Do string `json:"do"`
	// Commands are shell commands, relative to the directory in which quoratectl init ran.
	Commands []string `json:"commands"`
}

// stepList collects the steps of an update. dir is the value of --dir, as typed.
type stepList struct {
	*Update
	dir   string
	steps []Step
}

func (l *stepList) add(do string, commands ...string) {
	l.steps = append(l.steps, Step{Do: do, Commands: append([]string{}, commands...)})
}

// ctl returns a command of quoratectl for this cluster.
func (l *stepList) ctl(args ...string) string {
	return shell.Join(append([]string{path.Join(l.dir, OperatorFolder, "ctl")}, args...)...)
}

// Steps returns what brings the running cluster up to date, in a safe order: a new process serves before an old one
// leaves, and only one restarts at a time. dir is the value of --dir, as typed.
func (u *Update) Steps(dir string) []Step {
	l := &stepList{Update: u, dir: dir, steps: []Step{}}
	if len(u.Write) == 0 {
		return l.steps
	}
	l.startRedis()
	for _, region := range u.newRegions() {
		l.add("Register the region "+region+" just before you start its agents, because it gets a share of each limit",
			l.ctl("regions", "add", region))
	}
	l.startMachines()
	l.changeMembers()
	l.copyChanges()
	l.restart()
	if len(u.renewedForOthers) > 0 {
		l.add("Give these certificates and their keys to their owners: " + strings.Join(l.inDir(u.renewedForOthers), ", "))
	}
	if targets := l.changedIn(PrometheusFolder); len(targets) > 0 {
		l.add("Copy " + strings.Join(targets, " and ") + " to Prometheus, which rereads its targets by itself")
	}
	l.add("Check the cluster", l.ctl("doctor"))
	return l.steps
}

func (l *stepList) inDir(names []string) (paths []string) {
	for _, name := range names {
		paths = append(paths, path.Join(l.dir, name))
	}
	return paths
}

// changedIn returns the paths of the files that were written into a subdirectory.
func (l *stepList) changedIn(folder string) []string {
	names := slices.Sorted(maps.Keys(l.Write))
	return l.inDir(slices.DeleteFunc(names, func(name string) bool { return path.Dir(name) != folder }))
}

func (l *stepList) startRedis() {
	for _, region := range l.newRegions() {
		if _, ok := l.Write[redisConfigOf(region)]; ok {
			l.add("Add the lines of " + path.Join(l.dir, redisConfigOf(region)) + " to the redis.conf of " + region +
				", and restart that Redis")
		}
	}
	for _, a := range l.retired.agents {
		if hostLocalRedis.MatchString(a.Redis) && !l.site.Local {
			l.add("Set up Redis on the new machine as it was on " + a.Host)
		}
	}
}

// startMachines starts the new processes.
func (l *stepList) startMachines() {
	added := &Site{Coordinators: l.added.coordinators, Agents: l.added.agents, Local: l.site.Local, dir: l.site.dir}
	for _, m := range added.Machines() {
		f := added.machineFolder(l.dir, m)
		l.add("Start "+f.For, f.Commands...)
	}
}

// changeMembers admits the new coordinators, and stops the processes that were replaced.
func (l *stepList) changeMembers() {
	for _, c := range l.added.coordinators {
		do, command := "Add "+c.Node+" to the cluster", l.ctl("cluster", "add", c.Node)
		for old, successor := range l.successors {
			if successor == c.Node {
				do, command = "Let "+c.Node+" take the place of "+old, l.ctl("cluster", "replace", old, c.Node)
			}
		}
		l.add(do, command)
	}
	if len(l.added.agents) > 0 {
		l.add("Add the new agents to your load balancers and gateways")
	}
	retired := &Site{Coordinators: l.retired.coordinators, Agents: l.retired.agents}
	for _, m := range retired.Machines() {
		l.add("If " + m.Folder() + " still runs, take it out of your load balancers, and disable its services for good")
	}
}

// copyChanges copies the changed files to the machines that have run before.
func (l *stepList) copyChanges() {
	var commands []string
	for _, m := range l.site.Machines() {
		_, hasRun := l.before[path.Join(m.Folder(), "ca.crt")]
		if changed := l.changedIn(m.Folder()); hasRun && len(changed) > 0 && !l.site.Local {
			commands = append(commands, shell.Join(slices.Concat([]string{"scp", "-p"}, changed, []string{l.site.target(m)})...))
		}
	}
	if len(commands) == 0 {
		return
	}
	do := "Copy the changed files"
	if len(l.restarts.coordinators)+len(l.restarts.agents) == 0 {
		do += "; nothing needs a restart"
	}
	l.add(do, commands...)
}

// restart restarts the processes whose settings have changed, each when the one before is ready again.
func (l *stepList) restart() {
	var commands, others []string
	for _, c := range l.site.Coordinators {
		switch {
		case !slices.Contains(l.restarts.coordinators, c):
		case l.site.Packaged(c.Machine):
			commands = append(commands,
				ssh(c.Machine, "systemctl restart quorate-coordinator"), l.ctl("cluster", "status", "--wait", "1m"))
		default:
			others = append(others, "coordinator "+c.Node)
		}
	}
	for _, a := range l.site.Agents {
		const script = "systemctl restart quorate-agent && until curl -sf localhost:%d/readyz; do sleep 1; done"
		switch {
		case !slices.Contains(l.restarts.agents, a):
		case l.site.Packaged(a.Machine) && a.Admin != 0:
			commands = append(commands, ssh(a.Machine, fmt.Sprintf(script, a.Admin)))
		default:
			others = append(others, "agent "+a.Name)
		}
	}
	if len(commands) > 0 {
		l.add("Restart one process at a time, and stop if a command fails", commands...)
	}
	if len(others) > 0 {
		l.add("Restart these, each when the one before is ready again: " + strings.Join(others, ", "))
	}
}
