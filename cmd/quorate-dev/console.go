package main

import (
	"fmt"
	"net"
	"strconv"
	"strings"
	"time"

	"github.com/quorate/quorate/coordinator/console"
	"github.com/quorate/quorate/coordinator/text/shell"
	"github.com/quorate/quorate/deployments/quoratetest"
)

// stoppedFor is how long the button stops the coordinator.
const stoppedFor = 15 * time.Second

// faults are the buttons of the page.
type faults struct{ cluster *quoratetest.Cluster }

func (f faults) region(name string) *quoratetest.Region {
	for _, r := range f.cluster.Regions {
		if r.Name == name {
			return r
		}
	}
	return nil
}

// Cut implements console.Faults.
func (f faults) Cut(region string, off bool) error {
	r := f.region(region)
	if r == nil {
		return fmt.Errorf("unknown region %q", region)
	}
	r.Cut(off)
	return nil
}

// IsCut implements console.Faults.
func (f faults) IsCut(region string) bool {
	r := f.region(region)
	return r != nil && r.IsCut()
}

// StopLeader implements console.Faults.
func (f faults) StopLeader() error {
	f.cluster.StopCoordinator(stoppedFor)
	return nil
}

// serveConsole serves the web page. try returns a command that sends a request.
func (o options) serveConsole(cluster *quoratetest.Cluster, try func() string) (*console.Page, error) {
	return console.Start(net.JoinHostPort(o.host, strconv.Itoa(int(o.consolePort))), console.Config{
		Cluster: console.NewCluster(nil, cluster.CoordinatorAddr), Faults: faults{cluster}, Try: try,
	})
}

// example returns a command that sends a request to a region.
func (s *session) example(r *quoratetest.Region) string {
	domain, entries := s.set.Example()
	if len(entries) == 0 {
		return ""
	}
	agent := strings.TrimPrefix(shown(r.URL), "http://")
	return "curl -i " + shell.Quote(agent+"/v1/check?"+checkQuery(domain, entries))
}
