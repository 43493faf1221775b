package site

import (
	"fmt"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Machine is where a process runs. Each gets its own output directory.
type Machine struct {
	// Host is a name in lower case, or an IP address without brackets.
	Host string
	// port is 0 unless the host runs several processes of one kind. Each then counts as a separate machine, identified
	// by its base port.
	port int
}

// maxBasePort leaves space for the ports derived from the base port.
const maxBasePort = 65535 - 90

// parseAddress parses HOST or HOST:PORT.
func parseAddress(address string, defaultPort int) (m Machine, port int, err error) {
	address = strings.ToLower(strings.TrimSpace(address))
	host, number, err := net.SplitHostPort(address)
	if err != nil || strings.Contains(number, "/") {
		host = strings.Trim(address, "[]")
		number = strconv.Itoa(defaultPort)
	}
	m.Host = strings.TrimSuffix(host, ".")
	port, err = strconv.Atoi(number)
	if err != nil || port < 1 || port > maxBasePort {
		return m, 0, fmt.Errorf("the port must be a number from 1 to %d", maxBasePort)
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

// HasName reports whether other machines reach this one by a DNS name.
func (m Machine) HasName() bool { return net.ParseIP(m.Host) == nil && !isLoopback(m.Host) }

// Address returns HOST:PORT.
func (m Machine) Address(port int) string { return net.JoinHostPort(m.Host, strconv.Itoa(port)) }

// Folder returns the name of the machine's directory. Host names cannot contain underscores, so it is unique.
func (m Machine) Folder() string {
	name := strings.ReplaceAll(m.Host, ":", "_")
	if m.port != 0 {
		return fmt.Sprint(name, "_", m.port)
	}
	reserved := []string{CAFolder, OperatorFolder, BillingFolder, ClientsFolder, RedisFolder, PrometheusFolder}
	if slices.Contains(reserved, name) {
		return name + "_host"
	}
	return name
}
