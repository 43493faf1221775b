package grpcserver

import (
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
)

// fillNames gives a value to all entries and keys in and below a message, and returns how many there are.
func fillNames(m protoreflect.Message, value string) (n int) {
	fields := m.Descriptor().Fields()
	if m.Descriptor().FullName() == "quorate.v1.Entry" {
		m.Set(fields.ByName("value"), protoreflect.ValueOfString(value))
		return 1
	}
	for i := range fields.Len() {
		switch f := fields.Get(i); {
		case f.IsMap() && f.Name() == "keys":
			m.Mutable(f).Map().Set(protoreflect.ValueOfString("token").MapKey(), protoreflect.ValueOfString(value))
			n++
		case f.IsMap() || f.Message() == nil || f.Message().ParentFile().Package() != "quorate.v1":
		case f.IsList():
			n += fillNames(m.Mutable(f).List().AppendMutable().Message(), value)
		default:
			n += fillNames(m.Mutable(f).Message(), value)
		}
	}
	return n
}

func TestDigestsAreReadInEveryRequestThatNamesACustomer(t *testing.T) {
	whole, short := "="+strings.Repeat("AB", 32), `"=`+strings.Repeat("ab", 16)+`"`
	requests := 0
	protoregistry.GlobalTypes.RangeMessages(func(kind protoreflect.MessageType) bool {
		name := string(kind.Descriptor().FullName())
		if !strings.HasPrefix(name, "quorate.v1.") || !strings.HasSuffix(name, "Request") {
			return true
		}
		valid, invalid := kind.New(), kind.New()
		names := fillNames(valid, whole)
		fillNames(invalid, whole+"A")
		requests += min(1, names)
		var r digestReader
		r.read(valid.Interface())
		r.read(invalid.Interface())
		if have := strings.Count(prototext.Format(valid.Interface()), short); have != names || len(r.doubts) != names {
			t.Errorf("%s: of %d values, %d are shortened, and %d are doubted", name, names, have, len(r.doubts))
		}
		return true
	})
	if requests < 15 {
		t.Errorf("only %d requests name a customer", requests)
	}
}
