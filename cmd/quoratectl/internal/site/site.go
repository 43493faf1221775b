// Package site generates the files for the machines of a cluster, for quoratectl init. It does not write them to disk.
//
// A Request is the operator's input. New validates it and returns a Site, whose Files are consistent: every address in
// the settings is covered by the certificate of the process that serves it. For a directory that exists,
// NewUpdate returns the files that change, and the steps that bring them to the running cluster.
package site

import (
	"errors"
	"fmt"
	"maps"
	"net"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules/normal"
)

// Request holds the flags of quoratectl init.
type Request struct {
	// Coordinators are [NODE=]HOST[:PORT], Agents REGION=HOST[:PORT], and Redis REGION=URL.
	Coordinators, Agents, Redis []string
	// APINames are additional host names of the billing API.
	APINames   []string
	WebhookURL string
	// TrustedProxies are the addresses and networks of the load balancers in front of the gateways.
	TrustedProxies []string
	// Operator and TrustDomain are for NewUpdate, which refuses those of another cluster. They are empty if not given.
	Operator, TrustDomain string
	// Replace has machines as OLD=HOST[:PORT], and Renew asks for new certificates. Both are only for NewUpdate.
	Replace []string
	Renew   bool
	// Dir is the absolute path of the output directory.
	Dir string
}

// Site is a validated cluster layout: no two processes have the same name or listen address.
type Site struct {
	Coordinators []Coordinator
	Agents       []Agent
	// Regions lists the agents' regions, sorted.
	Regions        []string
	APINames       []string
	WebhookURL     string
	TrustedProxies []string
	// Local is set if all hosts are loopback addresses. The files are then used in place.
	Local bool
	dir   string
}

// Coordinator is the configuration of one coordinator node.
type Coordinator struct {
	Machine
	Node string
	// GRPC is the requested port. The others have the same offsets from it as their defaults.
	GRPC, Raft, Admin, API int
}

// Agent is the configuration of one agent.
type Agent struct {
	Machine
	Region, Name, Redis string
	HTTP, GRPC, Admin   int
}

// The default ports of the binaries.
const (
	coordinatorPort = 7600
	agentPort       = 8080
	agentAdminPort  = 6070
)

// New validates a request, and returns its site or the validation errors.
func New(r Request) (*Site, error) {
	s := &Site{APINames: r.APINames, WebhookURL: r.WebhookURL, TrustedProxies: r.TrustedProxies, dir: r.Dir}
	err := errors.Join(s.addCoordinators(r.Coordinators), s.addAgents(r.Agents), s.checkBilling(), s.checkTrustedProxies())
	if err != nil {
		return nil, err
	}
	s.splitSharedHosts()
	if err := errors.Join(s.checkLocal(), s.checkPorts(), s.addRedis(r.Redis)); err != nil {
		return nil, err
	}
	return s, nil
}

func (s *Site) addCoordinators(specs []string) error {
	if len(specs)%2 == 0 {
		return fmt.Errorf("--coordinators: specify 3 or 5 machines, or 1 for a trial, not %d; "+
			"a majority of them must be running",
			len(specs))
	}
	var problems []error
	for i, spec := range specs {
		c, err := parseCoordinator(spec, fmt.Sprint("n", i+1))
		if slices.ContainsFunc(s.Coordinators, func(other Coordinator) bool { return other.Node == c.Node }) {
			err = fmt.Errorf("--coordinators %s: node %s is specified twice", spec, c.Node)
		}
		problems = append(problems, err)
		s.Coordinators = append(s.Coordinators, c)
	}
	return errors.Join(problems...)
}

// parseCoordinator parses [NODE=]HOST[:PORT].
func parseCoordinator(spec, defaultName string) (Coordinator, error) {
	node, address, named := strings.Cut(spec, "=")
	if !named {
		node = defaultName
		address = spec
	}
	m, port, err := parseAddress(address, coordinatorPort)
	if err != nil {
		err = fmt.Errorf("--coordinators %s: %w", spec, err)
	}
	return Coordinator{Machine: m, Node: node, GRPC: port, Raft: port + 1, Admin: port + 80, API: port + 90}, err
}

func (s *Site) addAgents(specs []string) error {
	if len(specs) == 0 {
		return errors.New("--agents: specify the machines of each region, like us=us-1.example.com,eu=eu-1.example.com")
	}
	var problems []error
	count := map[string]int{}
	for _, spec := range specs {
		a, err := parseAgent(spec)
		problems = append(problems, err)
		count[a.Region]++
		a.Name = fmt.Sprint(a.Region, "-", count[a.Region])
		s.Agents = append(s.Agents, a)
	}
	s.listRegions()
	return errors.Join(problems...)
}

// parseAgent parses REGION=HOST[:PORT]. The agent has no name and no Redis yet.
func parseAgent(spec string) (Agent, error) {
	region, address, named := strings.Cut(spec, "=")
	if !named {
		return Agent{}, fmt.Errorf("--agents %s: prefix the host with its region, like us=%[1]s", spec)
	}
	m, port, err := parseAddress(address, agentPort)
	if err := errors.Join(err, quota.CheckRegion(region)); err != nil {
		return Agent{}, fmt.Errorf("--agents %s: %w", spec, err)
	}
	a := Agent{Machine: m, Region: region, HTTP: port, GRPC: port + 1, Admin: agentAdminPort}
	if port != agentPort {
		a.Admin = port + 2
	}
	return a, nil
}

func (s *Site) listRegions() {
	regions := map[string]bool{}
	for _, a := range s.Agents {
		regions[a.Region] = true
	}
	s.Regions = slices.Sorted(maps.Keys(regions))
}

func (s *Site) checkTrustedProxies() error {
	for _, text := range s.TrustedProxies {
		if _, ok := normal.ParseNetwork(text); !ok {
			return fmt.Errorf("--trusted-proxies: %q is not an IP address or a network; use a value like 10.0.0.0/8", text)
		}
	}
	return nil
}

// splitSharedHosts gives processes of the same kind on one host separate directories, because their file names collide.
func (s *Site) splitSharedHosts() {
	coordinators := map[string]int{}
	for _, c := range s.Coordinators {
		coordinators[c.Host]++
	}
	for i, c := range s.Coordinators {
		if coordinators[c.Host] > 1 {
			s.Coordinators[i].port = c.GRPC
		}
	}
	agents := map[string]int{}
	for _, a := range s.Agents {
		agents[a.Host]++
	}
	for i, a := range s.Agents {
		if agents[a.Host] > 1 {
			s.Agents[i].port = a.HTTP
		}
	}
}

func (s *Site) checkBilling() error {
	var problems []error
	for _, name := range s.APINames {
		if err := checkHost(name); err != nil {
			problems = append(problems, fmt.Errorf("--api-name: %w", err))
		}
	}
	u, err := url.Parse(s.WebhookURL)
	isHTTP := err == nil && u.Host != "" && (u.Scheme == "https" || u.Scheme == "http")
	if s.WebhookURL != "" && !isHTTP {
		problems = append(problems, errors.New("--webhook-url: expected a URL like https://example.com/quorate"))
	}
	return errors.Join(problems...)
}

// Machines returns the distinct machines, in the order of the request.
func (s *Site) Machines() (all []Machine) {
	add := func(m Machine) {
		if !slices.Contains(all, m) {
			all = append(all, m)
		}
	}
	for _, c := range s.Coordinators {
		add(c.Machine)
	}
	for _, a := range s.Agents {
		add(a.Machine)
	}
	return all
}

func (s *Site) checkLocal() error {
	all := s.Machines()
	s.Local = isLoopback(all[0].Host)
	for _, m := range all {
		if isLoopback(m.Host) != s.Local {
			return fmt.Errorf("%s and %s cannot reach each other, because one is a loopback address; "+
				"use host names that all machines can reach", all[0].Host, m.Host)
		}
	}
	return nil
}

func (s *Site) checkPorts() error {
	owners := map[string]string{}
	var problems []error
	claim := func(m Machine, owner string, ports ...int) {
		host := strings.Replace(m.Host, "localhost", "127.0.0.1", 1)
		for _, port := range ports {
			address := net.JoinHostPort(host, strconv.Itoa(port))
			if other, taken := owners[address]; taken && port != 0 {
				problems = append(problems, fmt.Errorf("%s and %s would both listen on %s; give one of them another "+
					"machine, or a port like %s", other, owner, m.Address(port), m.Address(ports[0]+100)))
				return
			}
			owners[address] = owner
		}
	}
	for _, c := range s.Coordinators {
		claim(c.Machine, "coordinator "+c.Node, c.GRPC, c.Raft, c.Admin, c.API)
	}
	for _, a := range s.Agents {
		claim(a.Machine, "agent "+a.Name, a.HTTP, a.GRPC, a.Admin)
	}
	return errors.Join(problems...)
}

// Where the Debian package looks for settings and keeps data.
const (
	packageConfigDir = "/etc/quorate"
	packageDataDir   = "/var/lib/quorate"
)

// ConfigDir returns the directory from which a machine reads its files at run time.
func (s *Site) ConfigDir(m Machine) string {
	if s.Local {
		return path.Join(s.dir, m.Folder())
	}
	if m.port != 0 {
		return path.Join(packageConfigDir, strconv.Itoa(m.port))
	}
	return packageConfigDir
}

// DataDir returns the data directory of a coordinator.
func (s *Site) DataDir(m Machine) string {
	if s.Local {
		return path.Join(s.ConfigDir(m), "data")
	}
	return strings.Replace(s.ConfigDir(m), packageConfigDir, packageDataDir, 1)
}

// Packaged reports whether a machine's processes are started by the Debian package's systemd units.
func (s *Site) Packaged(m Machine) bool { return s.ConfigDir(m) == packageConfigDir }

// Listen returns the listen address for a port that other machines connect to.
func (s *Site) Listen(m Machine, port int) string {
	if s.Local {
		return m.Address(port)
	}
	return fmt.Sprint(":", port)
}

// InitialCluster returns the value of the initial_cluster setting.
func (s *Site) InitialCluster() string {
	var nodes []string
	for _, c := range s.Coordinators {
		nodes = append(nodes, c.Node+"="+c.Address(c.Raft))
	}
	return strings.Join(nodes, ",")
}

// Endpoints returns the gRPC addresses of the coordinators.
func (s *Site) Endpoints() (all []string) {
	for _, c := range s.Coordinators {
		all = append(all, c.Address(c.GRPC))
	}
	return all
}
