package envoyrls

const (
	// toleratedChanges is how many requests of a connection may change its table while the agent sheds. A gateway without
	// tracing stays far below it.
	toleratedChanges = 100

	// sizeUpdate is the first byte of a dynamic table size update, with the size 0 in its lower bits (RFC 7541, section
	// 6.3). Such updates come only at the start of a header block.
	sizeUpdate     = 0x20
	sizeUpdateMask = 0xe0
	// blockStartSize is enough bytes to see an update to 0, and whether another update follows it.
	blockStartSize = 2
)

// disableTable sets SETTINGS_HEADER_TABLE_SIZE to 0. gRPC ignores the client's acknowledgement.
var disableTable = frame{
	0, 0, 6, settingsFrame, 0, 0, 0, 0, 0, // length, type, flags and stream
	0, 1, 0, 0, 0, 0, // setting and value
}

// headerTable follows the HPACK dynamic table in which gRPC decodes a connection's requests.
//
// A client adds each new header value, such as a trace id, to that table. The screen cannot drop such a request,
// because gRPC would then misread all later ones. So an overloaded agent tells these clients to do without the table.
// That adds 100 to 200 bytes to each request until the connection ends, after Config.MaxConnectionAge at the latest.
type headerTable struct {
	changes int  // by requests that came while the agent was shedding
	asked   bool // disableTable was sent
	// disabled is true only if gRPC's table has the size 0. A client may obey late, or never.
	disabled bool
}

// follow takes the start of each HEADERS frame that gRPC gets.
func (t *headerTable) follow(headers frame) {
	if headers.flags()&(padded|priority) != 0 || headers.size() < frameHeaderSize+blockStartSize {
		t.disabled = false // an update could be further on
		return
	}
	block := headers[frameHeaderSize:]
	if beginsWithSizeUpdate(block) {
		t.disabled = block[0] == sizeUpdate && !beginsWithSizeUpdate(block[1:])
	}
}

// isChangedBy reports whether gRPC needs a header block to read later ones.
func (t *headerTable) isChangedBy(block []byte) bool {
	if t.disabled { // a client may still mark fields for the table, but none fits
		return beginsWithSizeUpdate(block)
	}
	return !leavesTable(block)
}

// countChange counts a request that the screen could not drop. After too many, it tells the client once.
func (t *headerTable) countChange(client *refuser) {
	if t.asked {
		return
	}
	t.changes++
	if t.changes > toleratedChanges {
		t.asked = client.insert(disableTable)
	}
}

func beginsWithSizeUpdate(block []byte) bool {
	return len(block) > 0 && block[0]&sizeUpdateMask == sizeUpdate
}
