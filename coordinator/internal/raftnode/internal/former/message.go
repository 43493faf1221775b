package former

import "google.golang.org/protobuf/encoding/protowire"

// message is a protobuf message that is read by field numbers. It and the messages in it note the first mistake in
// err, and then give zero values.
type message struct {
	numbers map[protowire.Number]uint64
	bytes   map[protowire.Number][][]byte
	err     *error
}

func parse(data []byte, err *error) message {
	m := message{map[protowire.Number]uint64{}, map[protowire.Number][][]byte{}, err}
	for len(data) > 0 && *err == nil {
		field, kind, size := protowire.ConsumeField(data)
		if size < 0 {
			*err = protowire.ParseError(size)
			break
		}
		_, _, tag := protowire.ConsumeTag(data)
		if kind == protowire.BytesType {
			value, _ := protowire.ConsumeBytes(data[tag:])
			m.bytes[field] = append(m.bytes[field], value)
		} else {
			m.numbers[field], _ = protowire.ConsumeVarint(data[tag:]) // the format has no other kinds
		}
		data = data[size:]
	}
	return m
}

func (m message) text(field protowire.Number) string {
	if all := m.bytes[field]; len(all) > 0 {
		return string(all[0])
	}
	return ""
}

func (m message) list(field protowire.Number) (all []message) {
	for _, data := range m.bytes[field] {
		all = append(all, parse(data, m.err))
	}
	return all
}

// oneOf returns the field of a message that has only one, and the message in it.
func (m message) oneOf() (int, message) {
	for field, all := range m.bytes {
		return int(field), parse(all[0], m.err)
	}
	return 0, message{err: m.err}
}
