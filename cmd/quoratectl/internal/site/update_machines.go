package site

import (
	"errors"
	"fmt"
	"maps"
	"net"
	"path"
	"slices"
	"strings"
)

// A new process gets the settings and files of a model: the process that it replaces, or else another one of its kind.
// So it has the operator's edits and the present secrets. Only what names the machine differs.

// addNewCoordinators adds those of the flag --coordinators that the directory lacks.
func (u updater) addNewCoordinators(specs []string) error {
	existing := slices.Clone(u.Coordinators)
	omitted := slices.Clone(existing)
	for _, spec := range specs {
		c, err := parseCoordinator(spec, u.freeName("coordinator/", "n"))
		if err != nil {
			return err
		}
		isSame := func(other Coordinator) bool { return other.Host == c.Host && other.GRPC == c.GRPC }
		omitted = slices.DeleteFunc(omitted, isSame)
		switch {
		case slices.ContainsFunc(u.Coordinators, isSame):
		case u.hasCertificate("coordinator/" + c.Node):
			return fmt.Errorf("--coordinators %s: the name %s has been used; choose another, or omit it", spec, c.Node)
		default:
			u.addCoordinator(c, existing[0])
		}
	}
	if len(u.Coordinators) > len(existing) && len(omitted) > 0 && len(omitted) < len(existing) {
		return errOmitted("--coordinators", omitted[0].Host)
	}
	return nil
}

// errOmitted is for a list that repeats some machines, omits others, and has a new one.
func errOmitted(flag, host string) error {
	return fmt.Errorf("%s omits %s, which has a directory; to add machines, name only the new ones, "+
		"and to replace this one, use --replace %[2]s=HOST", flag, host)
}

// addNewAgents adds those of the flag --agents that the directory lacks.
func (u updater) addNewAgents(specs, redisSpecs []string) error {
	existing := slices.Clone(u.Agents)
	omitted := slices.Clone(existing)
	var wanted []Agent
	for _, spec := range specs {
		a, err := parseAgent(spec)
		if err != nil {
			return err
		}
		isSame := func(other Agent) bool {
			hasSamePort := other.HTTP == a.HTTP || other.port == 0 && a.HTTP == agentPort // the operator may have moved it
			return other.Host == a.Host && other.Region == a.Region && hasSamePort
		}
		omitted = slices.DeleteFunc(omitted, isSame)
		if !slices.ContainsFunc(slices.Concat(existing, wanted), isSame) {
			wanted = append(wanted, a)
			u.Regions = slices.Compact(slices.Sorted(slices.Values(append(slices.Clone(u.Regions), a.Region))))
		}
	}
	if len(wanted) > 0 && len(omitted) > 0 && len(omitted) < len(existing) {
		return errOmitted("--agents", omitted[0].Host)
	}
	urls, err := u.parseRedis(redisSpecs)
	if err != nil {
		return err
	}
	for _, a := range existing {
		if url := urls[a.Region]; url != "" && url != a.Redis {
			return fmt.Errorf("--redis: region %s has another Redis in %s; to move it, edit the settings of all its agents",
				a.Region, path.Join(a.Folder(), agentFile))
		}
	}
	for _, a := range wanted {
		model := existing[0]
		a.Redis = redisOf(urls, a.Region)
		if i := slices.IndexFunc(u.Agents, func(other Agent) bool { return other.Region == a.Region }); i >= 0 {
			model = u.Agents[i]
			a.Redis = model.Redis
		}
		u.addAgent(a, model)
	}
	return nil
}

// replace moves the processes of one machine to another. spec is OLD=HOST[:PORT].
func (u updater) replace(spec string) error {
	name, address, _ := strings.Cut(spec, "=")
	old, err := u.machineCalled(name)
	switch {
	case address == "":
		return errors.New("expected the old machine and the new one, like c3.example.com=c4.example.com")
	case err != nil:
		return err
	}
	if strings.EqualFold(address, old.Host) {
		return errors.New("a machine that keeps its host name keeps its directory, so copy that to it; " +
			"for a coordinator, see docs/cluster.md#replace-a-lost-disk")
	}
	var next Machine
	isOnOld := func(m Machine) bool { return m == old }
	for _, model := range slices.Clone(u.Coordinators) {
		if !isOnOld(model.Machine) {
			continue
		}
		c, err := parseCoordinator(address, u.freeName("coordinator/", "n"))
		if err != nil {
			return err
		}
		next = u.addCoordinator(c, model)
		u.successors[model.Node] = c.Node
		u.retired.coordinators = append(u.retired.coordinators, model)
	}
	for _, model := range slices.Clone(u.Agents) {
		if !isOnOld(model.Machine) {
			continue
		}
		a, err := parseAgent(model.Region + "=" + address)
		if err != nil {
			return err
		}
		a.Redis = model.Redis
		next = u.addAgent(a, model)
		u.retired.agents = append(u.retired.agents, model)
	}
	u.Coordinators = slices.DeleteFunc(u.Coordinators, func(c Coordinator) bool { return isOnOld(c.Machine) })
	u.Agents = slices.DeleteFunc(u.Agents, func(a Agent) bool { return isOnOld(a.Machine) })
	u.moveRest(old, next)
	return nil
}

// moveRest moves the files that a replaced machine's settings do not name, and drops its settings and certificates.
func (u updater) moveRest(old, next Machine) {
	holdings := u.holdings()
	for name, f := range maps.Clone(u.files) {
		rest, isOld := strings.CutPrefix(name, old.Folder()+"/")
		if !isOld {
			continue
		}
		isCertificate := false
		for _, h := range holdings {
			isCertificate = isCertificate || slices.Contains(h.copies, strings.TrimSuffix(name, path.Ext(name)))
		}
		if _, exists := u.files[path.Join(next.Folder(), rest)]; !exists && !isCertificate {
			u.add(next.Folder(), rest, f.Text, f.Mode)
		}
		delete(u.files, name)
	}
}

// machineCalled returns the machine with a host, an address, a directory or a process of this name.
func (s *Site) machineCalled(name string) (Machine, error) {
	var found []Machine
	match := func(m Machine, names ...string) {
		isName := func(other string) bool { return strings.EqualFold(other, name) }
		if slices.ContainsFunc(append(names, m.Host, m.Folder()), isName) && !slices.Contains(found, m) {
			found = append(found, m)
		}
	}
	for _, c := range s.Coordinators {
		match(c.Machine, c.Node, c.Address(c.GRPC))
	}
	for _, a := range s.Agents {
		match(a.Machine, a.Name, a.Address(a.HTTP))
	}
	if len(found) == 1 {
		return found[0], nil
	}
	var folders []string
	for _, m := range s.Machines() {
		folders = append(folders, m.Folder())
	}
	return Machine{}, fmt.Errorf("%q does not name one machine; use one of %s", name, strings.Join(folders, ", "))
}

// hasCertificate reports whether a subject like coordinator/n1 has a certificate. The CA keeps those of old machines.
func (b *builder) hasCertificate(subject string) bool {
	for name := range b.files {
		if path.Base(name) == certificateName(subject)+".crt" {
			return true
		}
	}
	return false
}

// freeName returns the first name with a prefix and a number that was never used, because an old one may be revoked.
func (b *builder) freeName(role, prefix string) string {
	for i := 1; ; i++ {
		if name := fmt.Sprint(prefix, i); !b.hasCertificate(role + name) {
			return name
		}
	}
}

func (u updater) addCoordinator(c, model Coordinator) Machine {
	if slices.ContainsFunc(u.Coordinators, func(other Coordinator) bool { return other.Host == c.Host }) {
		c.port = c.GRPC
	}
	_, cert, _ := u.loadProcess(model.Folder(), coordinatorFile) // load has checked it
	apiNames := slices.DeleteFunc(HostsOf(cert), func(host string) bool { return host == model.Host })
	hosts := slices.Concat([]string{c.Host}, apiNames)
	s := u.copyProcess(coordinatorFile, model.Machine, c.Machine, model.Node, "coordinator/"+c.Node, hosts)
	s = s.with("node", c.Node).with("grpc_advertise", c.Address(c.GRPC)).without("raft_advertise")
	if dir, _ := s.text("data_dir"); dir == u.DataDir(model.Machine) {
		s = s.with("data_dir", u.DataDir(c.Machine))
	}
	ports := map[string]int{"grpc_addr": c.GRPC, "raft_addr": c.Raft, "admin_addr": c.Admin, "api_addr": c.API}
	u.add(c.Folder(), coordinatorFile, []byte(u.withPorts(s, c.Machine, ports)), secretMode)
	u.Coordinators = append(u.Coordinators, c)
	u.added.coordinators = append(u.added.coordinators, c)
	return c.Machine
}

func (u updater) addAgent(a, model Agent) Machine {
	if slices.ContainsFunc(u.Agents, func(other Agent) bool { return other.Host == a.Host }) {
		a.port = a.HTTP
	}
	if a.port == 0 && model.port == 0 && a.HTTP == agentPort { // the operator may have moved the ports of all agents
		a.HTTP = model.HTTP
		a.GRPC = model.GRPC
		a.Admin = model.Admin
	}
	role := "agent/" + a.Region + "/"
	a.Name = u.freeName(role, a.Region+"-")
	s := u.copyProcess(agentFile, model.Machine, a.Machine, model.Name, role+a.Name, []string{a.Host})
	s = s.with("region", a.Region).with("redis", a.Redis).without("agent")
	s = u.withPorts(s, a.Machine, map[string]int{"http_addr": a.HTTP, "grpc_addr": a.GRPC, "admin_addr": a.Admin})
	u.add(a.Folder(), agentFile, []byte(s), secretMode)
	if _, hasPassword := u.files[path.Join(a.Folder(), redisPasswordFile)]; hasPassword && a.Region != model.Region {
		u.add(a.Folder(), redisPasswordFile, newRedisPassword(), secretMode)
	}
	u.Agents = append(u.Agents, a)
	u.added.agents = append(u.added.agents, a)
	return a.Machine
}

// withPorts sets the listen addresses of a new process. A port that its model has turned off or kept on loopback stays
// so.
func (s *Site) withPorts(text settings, m Machine, ports map[string]int) settings {
	for _, key := range slices.Sorted(maps.Keys(ports)) {
		address, _ := text.text(key)
		host, _, err := net.SplitHostPort(address)
		switch {
		case err != nil:
		case isLoopback(host) && !s.Local:
			text = text.with(key, net.JoinHostPort(host, fmt.Sprint(ports[key])))
		default:
			text = text.with(key, s.Listen(m, ports[key]))
		}
	}
	return text
}

// copyProcess gives a machine a new certificate, and the files that the settings of a model name. It returns those
// settings with the paths of the machine, and with its name in their comments.
func (u updater) copyProcess(file string, from, to Machine, oldName, subject string, hosts []string) settings {
	model, cert, _ := u.loadProcess(from.Folder(), file) // load has checked it
	text := string(u.settingsIn(from.Folder(), file))
	u.issueCertificate(to.Folder(), subject, hosts...)
	for name, f := range maps.Clone(u.files) {
		dir, rest, _ := strings.Cut(name, "/")
		entry, _, _ := strings.Cut(rest, "/") // a file, or a directory like that of the rules
		isNamed := strings.Contains(text, u.ConfigDir(from)+"/"+entry)
		if dir == from.Folder() && isNamed && !isPartOf(entry, cert) {
			u.add(to.Folder(), rest, f.Text, f.Mode)
		}
	}
	if revoked, ok := u.files[path.Join(CAFolder, RevokedFile)]; ok {
		u.add(to.Folder(), RevokedFile, revoked.Text, publicMode)
	}
	oldCert := strings.TrimSuffix(path.Base(model.Cert), ".crt")
	paths := strings.NewReplacer(
		u.ConfigDir(from)+"/"+oldCert+".", u.ConfigDir(to)+"/"+certificateName(subject)+".",
		u.ConfigDir(from)+"/", u.ConfigDir(to)+"/")
	names := strings.NewReplacer(" "+oldName+" on", " "+path.Base(subject)+" on", " "+from.Host+".", " "+to.Host+".")
	lines := strings.Split(paths.Replace(text), "\n")
	for i, line := range lines {
		if isCommentOrBlank(line) {
			lines[i] = names.Replace(line)
		}
	}
	return settings(strings.Join(lines, "\n")).withAdminHost(from, to)
}

// withAdminHost lets Prometheus reach a new machine by its name.
func (s settings) withAdminHost(from, to Machine) settings {
	var hosts []string
	if node, _, _ := s.find("admin_hosts"); node != nil && node.Decode(&hosts) != nil {
		return s // the operator keeps them in another way
	}
	hosts = slices.DeleteFunc(hosts, func(host string) bool { return host == from.Host })
	if to.HasName() {
		hosts = append(hosts, to.Host)
	}
	if len(hosts) == 0 {
		return s.without("admin_hosts")
	}
	return s.with("admin_hosts", hosts)
}
