package raftnode

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"

	"github.com/quorate/quorate/coordinator/internal/raftnode/internal/former"
)

// hello is the first line in each direction of a connection between nodes: one JSON object, at
// most maxHello bytes with its line feed. It keeps nodes of different clusters apart, and lets a
// new node join.
type hello struct {
	Version int    `json:"v"`
	Purpose string `json:"purpose,omitempty"` // of the dialer
	Node    string `json:"node"`
	// Protocol is the newest cluster version that the node knows. Absent means 1.
	Protocol uint32 `json:"protocol,omitempty"`
	// Directory is the id of the node's data directory, and Address is where others dial it.
	Directory string `json:"directory,omitempty"`
	Address   string `json:"address,omitempty"`
	// Run is a random id that changes when the node restarts.
	Run string `json:"run,omitempty"`
	// Compresses offers that what the dialer sends for purposeRaft is a stream of S2.
	Compresses bool `json:"s2,omitempty"`
	// Connection is the answering node's id of this connection, for purposeRaft. It is absent up to release 0.10.0.
	Connection uint64 `json:"connection,omitempty"`
	// About asks for the state of some connections, by their ids. Busy has those that are still open, and says for each
	// whether a request is arriving or being served.
	About []uint64        `json:"about,omitempty"`
	Busy  map[uint64]bool `json:"busy,omitempty"`
	// For is the member that the dialer expects, for purposeRaft.
	For     string `json:"for,omitempty"`
	Cluster string `json:"cluster,omitempty"`
	// Members is the initial cluster of the answering node, see clusterText.
	Members string `json:"members,omitempty"`
	// Founding is that of the answering node's configuration.
	Founding string `json:"founding,omitempty"`
	// Import is how much the answering node has of a cluster of 271c4cd.
	Import former.Position `json:"import,omitzero"`
	// You is what the dialer is for the answering node. Leads is set if that node leads.
	You   standing `json:"you,omitempty"`
	Leads bool     `json:"leads,omitempty"`
	// Priority is that of the answering node's configuration.
	Priority int `json:"priority,omitempty"`
	// LastIndex is the last entry in the answering node's log.
	LastIndex uint64 `json:"last_index,omitempty"`
	// Dropped are the members that recoveries have left behind.
	Dropped []string `json:"dropped,omitempty"`
	// Refused says why the answering node closes the connection.
	Refused string `json:"refused,omitempty"`
}

const (
	helloVersion  = 1
	maxHello      = 16 << 10
	purposeRaft   = "raft"   // raft uses the connection
	purposeAsk    = "ask"    // does the node run, and what is the dialer for it?
	purposeJoin   = "join"   // the same, and the node must remember the dialer's directory
	purposeImport = "import" // the node sends its import after the greeting
)

// ErrRefused means that another node did not accept this one.
var ErrRefused = errors.New("refused by the other node")

func writeHello(c net.Conn, h hello) error {
	h.Version = helloVersion
	line, err := json.Marshal(h)
	if err != nil {
		return fmt.Errorf("write greeting: %w", err)
	}
	if _, err := c.Write(append(line, '\n')); err != nil {
		return fmt.Errorf("write greeting: %w", err)
	}
	return nil
}

// readHello reads one line. It reads single bytes, because raft needs all that follows.
func readHello(c net.Conn) (hello, error) {
	var h hello
	var line []byte
	var b [1]byte
	for {
		if _, err := io.ReadFull(c, b[:]); err != nil {
			return h, fmt.Errorf("read greeting: %w", err)
		}
		if b[0] == '\n' {
			break
		}
		if line = append(line, b[0]); len(line) >= maxHello || line[0] != '{' {
			return h, errors.New("read greeting: not a quorate node")
		}
	}
	if err := json.Unmarshal(line, &h); err != nil {
		return h, fmt.Errorf("read greeting: %w", err)
	}
	if h.Version != helloVersion {
		return h, fmt.Errorf("read greeting: version %d, this node speaks %d; upgrade the older node", h.Version, helloVersion)
	}
	return h, nil
}
