package bubbletest

import (
	"net"
	"slices"
	"time"
)

const (
	// delay is the one-way latency. Without it, a response would have the same timestamp as its request.
	delay = 100 * time.Microsecond
	// window is how many writes may be in flight in one direction before the writer blocks.
	window = 256
)

// pipe is like net.Pipe, but adds buffering and latency.
//
// gRPC's bufconn is unsuitable: it starts timers that fire immediately, which can crash Go 1.26's race detector inside
// a bubble.
func pipe() (client, server net.Conn) {
	client, nearClient := net.Pipe()
	server, nearServer := net.Pipe()
	relay(nearClient, nearServer)
	relay(nearServer, nearClient)
	return client, server
}

// relay forwards data in one direction. It closes to once from is closed and all data is delivered.
func relay(from, to net.Conn) {
	inFlight := make(chan []byte, window)
	go func() {
		defer close(inFlight)
		buffer := make([]byte, 32<<10)
		for {
			n, err := from.Read(buffer)
			if err != nil {
				return
			}
			inFlight <- slices.Clone(buffer[:n])
		}
	}()
	go func() {
		for data := range inFlight {
			time.Sleep(delay)
			_, _ = to.Write(data) // if that end is closed, the other direction closes from
		}
		_ = to.Close()
	}()
}
