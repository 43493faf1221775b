package quoratetest

import (
	"context"
	"errors"
	"net"
	"sync"
)

// line is the connection of a region to the coordinator.
type line struct {
	mu    sync.Mutex
	cut   bool
	conns map[net.Conn]bool
}

var errCut = errors.New("the region is partitioned")

func newLine() *line { return &line{conns: map[net.Conn]bool{}} }

// dial opens a connection, unless the line is cut.
func (l *line) dial(ctx context.Context, address string) (net.Conn, error) {
	if l.isCut() {
		return nil, errCut
	}
	conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.cut {
		return nil, errors.Join(errCut, conn.Close())
	}
	on := &lineConn{Conn: conn, line: l}
	l.conns[on] = true
	return on, nil
}

// set cuts the line with all its connections, or lets it work again.
func (l *line) set(cut bool) {
	l.mu.Lock()
	l.cut = cut
	var open []net.Conn
	for conn := range l.conns {
		if cut {
			open = append(open, conn)
		}
	}
	l.mu.Unlock()
	for _, conn := range open {
		_ = conn.Close() // the agent closes it too
	}
}

func (l *line) isCut() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.cut
}

// lineConn is a connection that its line forgets when it is closed.
type lineConn struct {
	net.Conn
	line *line
}

func (c *lineConn) Close() error {
	c.line.mu.Lock()
	delete(c.line.conns, c)
	c.line.mu.Unlock()
	return c.Conn.Close()
}
