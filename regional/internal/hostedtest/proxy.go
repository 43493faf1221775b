// Package hostedtest puts a proxy before a real Redis, which behaves as hosted services do: it hides fields of INFO, refuses commands
// and keys of several slots, and keeps the connections of clients when the server behind it restarts. Like ElastiCache
// Serverless, every proxy refuses a script without keys, and a command with more than 3,999 arguments.
package hostedtest

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"
)

// Service says how a proxy differs from the server behind it.
type Service struct {
	// Hides are fields of INFO.
	Hides []string
	// OS replaces the field os of INFO, if it is set.
	OS string
	// Refuses are commands in lower case, like "script".
	Refuses []string
	// Shards refuses scripts whose keys have different hash tags. A tag reaches from the first { to the last }.
	Shards bool
	// Spreads looks for the key of a GET on an empty shard, unless it has a hash tag. It refuses nothing.
	Spreads bool
	// OwnsSlots answers CLUSTER SLOTS with the proxy's own address for all slots, so that clients of a cluster stay
	// with the proxy.
	OwnsSlots bool
	// Login is how long HELLO and AUTH take.
	Login time.Duration
}

// maxArguments is how many words a command can have after its name.
const maxArguments = 3999

// Run starts a proxy on the loopback that ends with the test, and returns its URL.
func (s Service) Run(tb testing.TB, backend string) string {
	tb.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		tb.Fatal(err)
	}
	var serving sync.WaitGroup
	var clients []net.Conn
	accepted := make(chan struct{})
	go func() {
		defer close(accepted)
		for {
			client, err := l.Accept()
			if err != nil {
				return
			}
			clients = append(clients, client)
			serving.Go(func() { s.serve(client, &upstream{addr: backend}) })
		}
	}()
	tb.Cleanup(func() {
		_ = l.Close()
		<-accepted
		for _, c := range clients {
			_ = c.Close()
		}
		serving.Wait()
	})
	return "redis://" + l.Addr().String()
}

// serve answers the commands of a client, one after the other.
func (s Service) serve(client net.Conn, server *upstream) {
	defer client.Close() //nolint:errcheck // the peer is gone
	defer server.close()
	for in := bufio.NewReader(client); ; {
		command, words, err := read(in)
		if err != nil || len(words) == 0 {
			return
		}
		reply, err := s.answer(client.LocalAddr(), server, command, words)
		if err != nil {
			return
		}
		if _, err := io.WriteString(client, reply); err != nil {
			return
		}
	}
}

func (s Service) answer(own net.Addr, server *upstream, command string, words []string) (string, error) {
	name := strings.ToLower(words[0])
	switch {
	case slices.Contains(s.Refuses, name):
		return "-ERR unknown command '" + name + "'\r\n", nil
	case name == "hello" || name == "auth":
		time.Sleep(s.Login)
	case len(words)-1 > maxArguments:
		return "-ERR the request has too many arguments\r\n", nil
	case strings.HasPrefix(name, "eval") && words[2] == "0":
		return "-ERR Lua scripts without any input keys are not supported\r\n", nil
	case s.OwnsSlots && name == "cluster" && strings.EqualFold(words[1], "slots"):
		host, port, err := net.SplitHostPort(own.String())
		return fmt.Sprintf("*1\r\n*3\r\n:0\r\n:16383\r\n*2\r\n$%d\r\n%s\r\n:%s\r\n", len(host), host, port), err
	case s.Shards && strings.HasPrefix(name, "eval") && crossesSlots(words):
		return "-CROSSSLOT Keys in request don't hash to the same slot\r\n", nil
	case s.Spreads && name == "get" && tag(words[1]) == words[1]:
		return "$-1\r\n", nil
	}
	reply, texts, err := server.do(command)
	if name != "info" || len(texts) != 1 {
		return reply, err
	}
	shown := strings.Join(slices.DeleteFunc(strings.Split(texts[0], "\r\n"), func(line string) bool {
		field, _, _ := strings.Cut(line, ":")
		return slices.Contains(s.Hides, field)
	}), "\r\n")
	if s.OS != "" {
		shown = osField.ReplaceAllLiteralString(shown, "os:"+s.OS)
	}
	return fmt.Sprintf("$%d\r\n%s\r\n", len(shown), shown), err
}

var osField = regexp.MustCompile(`(?m)^os:[^\r]*`)

func crossesSlots(words []string) bool {
	n, _ := strconv.Atoi(words[2])
	keys := words[3 : 3+n]
	return slices.ContainsFunc(keys, func(k string) bool { return tag(k) != tag(keys[0]) })
}

func tag(key string) string {
	if from, to := strings.Index(key, "{"), strings.LastIndex(key, "}"); from >= 0 && to > from {
		return key[from+1 : to]
	}
	return key
}

// upstream is a connection to the server, opened when it is needed.
type upstream struct {
	addr string
	conn net.Conn
	in   *bufio.Reader
}

// do sends a command. If an old connection is dead, it takes a new one: tests restart servers only between commands.
func (u *upstream) do(command string) (reply string, texts []string, err error) {
	if u.conn != nil {
		if reply, texts, err = u.exchange(command); err == nil {
			return reply, texts, nil
		}
		u.close()
	}
	if u.conn, err = net.Dial("tcp", u.addr); err != nil {
		return "", nil, fmt.Errorf("reach redis: %w", err)
	}
	u.in = bufio.NewReader(u.conn)
	return u.exchange(command)
}

func (u *upstream) exchange(command string) (reply string, texts []string, err error) {
	if _, err := io.WriteString(u.conn, command); err != nil {
		return "", nil, fmt.Errorf("send to redis: %w", err)
	}
	return read(u.in)
}

func (u *upstream) close() {
	if u.conn != nil {
		_ = u.conn.Close()
	}
}

// read returns one value of RESP2 as it was sent, and the bulk strings in it.
func read(in *bufio.Reader) (raw string, texts []string, err error) {
	var all strings.Builder
	for left := 1; left > 0; left-- {
		line, err := in.ReadString('\n')
		if err != nil {
			return "", nil, fmt.Errorf("read value: %w", err)
		}
		all.WriteString(line)
		switch n, _ := strconv.Atoi(strings.TrimSpace(line[1:])); {
		case line[0] == '*':
			left += max(0, n)
		case line[0] == '$' && n >= 0:
			text := make([]byte, n+2)
			if _, err := io.ReadFull(in, text); err != nil {
				return "", nil, fmt.Errorf("read value: %w", err)
			}
			all.Write(text)
			texts = append(texts, string(text[:n]))
		}
	}
	return all.String(), texts, nil
}
