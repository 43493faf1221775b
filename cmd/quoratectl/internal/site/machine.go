package site

import (
	"fmt"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Machine is where a process runs. Each gets one folder.
type Machine struct {
	// Host is a name in lower case, or an IP address without brackets.
	Host string
	// port is 0, unless the host has several processes of one kind. Then each counts as a machine of its own, and this
	// is its first port.
	port int
}

// highestPort leaves room for the ports that follow from the first one.
const highestPort = 65535 - 90

// parseAddress reads HOST or HOST:PORT.
func parseAddress(address string, defaultPort int) (m Machine, port int, err error) {
	address = strings.ToLower(strings.TrimSpace(address))
	host, number, err := net.SplitHostPort(address)
	if err != nil || strings.Contains(number, "/") {
		host = strings.Trim(address, "[]")
		number = strconv.Itoa(defaultPort)
	}
	m.Host = strings.TrimSuffix(host, ".")
	if port, err = strconv.Atoi(number); err != nil || port < 1 || port > highestPort {
		return m, 0, fmt.Errorf("the port must be a number from 1 to %d", highestPort)
	}
	return m, port, checkHost(m.Host)
}

var hostName = regexp.MustCompile(`^(?i)[a-z0-9][a-z0-9-]{0,62}(\.[a-z0-9][a-z0-9-]{0,62})*$`)

func checkHost(host string) error {
	ip := net.ParseIP(host)
	if ip == nil && !hostName.MatchString(host) || ip.IsUnspecified() {
		return fmt.Errorf("%q is not a valid host; use a DNS name or an IP address, like c1.example.com or 10.0.0.1", host)
	}
	return nil
}

func isLoopback(host string) bool { return host == "localhost" || net.ParseIP(host).IsLoopback() }

// Address returns HOST:PORT.
func (m Machine) Address(port int) string { return net.JoinHostPort(m.Host, strconv.Itoa(port)) }

// Folder returns the name of the machine's folder. No host has an underscore, so no two machines share a name.
func (m Machine) Folder() string {
	name := strings.ReplaceAll(m.Host, ":", "_")
	if m.port != 0 {
		return fmt.Sprint(name, "_", m.port)
	}
	if slices.Contains([]string{CAFolder, OperatorFolder, BillingFolder, ClientsFolder}, name) {
		return name + "_host"
	}
	return name
}
