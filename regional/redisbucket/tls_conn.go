package redisbucket

import (
	"crypto/tls"
	"errors"
	"os"
	"sync/atomic"
	"syscall"
	"time"
)

const (
	// writeIDWait is how long a connection that was never used is read, to take TLS session write IDs off its socket.
	writeIDWait = time.Millisecond
	// peekTimeout bounds go-redis's read of an idle connection. With RESP3, it takes any bytes on the socket for a push
	// message, and would wait for ever if they are only TLS's own.
	peekTimeout = 100 * time.Millisecond
)

// tlsConn is a TLS connection that exposes its socket. go-redis peeks at the socket before it reuses a connection, and
// discards one that has ended. Without that, each connection that Redis has closed would cost a failed call, because
// scripts are never resent.
type tlsConn struct {
	*tls.Conn
	socket  syscall.Conn
	isRESP3 bool
	isUsed  atomic.Bool
}

func (c *tlsConn) Write(b []byte) (int, error) {
	c.isUsed.Store(true)
	return c.Conn.Write(b)
}

// SyscallConn implements syscall.Conn. go-redis discards the connection after an error.
func (c *tlsConn) SyscallConn() (syscall.RawConn, error) {
	if !c.isUsed.Load() {
		if err := c.skipSessionWriteIDs(); err != nil {
			return nil, err
		}
	}
	if c.isRESP3 {
		if err := c.SetReadDeadline(time.Now().Add(peekTimeout)); err != nil {
			return nil, err
		}
	}
	return c.socket.SyscallConn()
}

// skipSessionWriteIDs reads what a server sends after the handshake, which go-redis would take for a stray reply.
func (c *tlsConn) skipSessionWriteIDs() error {
	if err := c.SetReadDeadline(time.Now().Add(writeIDWait)); err != nil {
		return err
	}
	if _, err := c.Read(make([]byte, 1)); !errors.Is(err, os.ErrDeadlineExceeded) {
		return errors.New("redis has ended a connection before its first command")
	}
	return c.SetReadDeadline(time.Time{})
}
