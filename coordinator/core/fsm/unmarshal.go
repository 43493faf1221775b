package fsm

import (
	"fmt"

	"google.golang.org/protobuf/proto"
)

// unmarshal reads a message. It returns ErrFormat if the message has fields that this version does not know, at
// any depth. If a node ignored them, its state would differ from the others'.
func unmarshal(data []byte, m proto.Message) error {
	if err := (proto.UnmarshalOptions{DiscardUnknown: true}).Unmarshal(data, m); err != nil {
		return fmt.Errorf("%w: %w", ErrCorrupt, err)
	}
	if known := proto.Size(m); known != len(data) {
		return fmt.Errorf("%w: recognized only %d of %d bytes", ErrFormat, known, len(data))
	}
	return nil
}
