package bubbletest

import (
	"net"
	"slices"
	"time"
)

const (
	// delay is how long bytes are under way. Without it, an answer would bear the same time as its question.
	delay = 100 * time.Microsecond
	// window is how many writes may be under way in one direction before a writer waits.
	window = 256
)

// pipe returns the two ends of a connection that has a buffer and a delay, which net.Pipe lacks.
//
// gRPC's bufconn does not fit. It starts timers that are due at once, and in a bubble these can crash the race
// detector of Go 1.26.
func pipe() (client, server net.Conn) {
	client, nearClient := net.Pipe()
	server, nearServer := net.Pipe()
	relay(nearClient, nearServer)
	relay(nearServer, nearClient)
	return client, server
}

// relay passes bytes on in one direction. When from has ended and all is delivered, it closes to.
func relay(from, to net.Conn) {
	underWay := make(chan []byte, window)
	go func() {
		defer close(underWay)
		buffer := make([]byte, 32<<10)
		for {
			n, err := from.Read(buffer)
			if err != nil {
				return
			}
			underWay <- slices.Clone(buffer[:n])
		}
	}()
	go func() {
		for data := range underWay {
			time.Sleep(delay)
			_, _ = to.Write(data) // if that end is closed, the other direction closes from
		}
		_ = to.Close()
	}()
}
