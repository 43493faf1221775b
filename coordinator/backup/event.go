package backup

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strconv"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
)

// Event is a billing event that the webhook has not delivered, from cluster version 15 on. It is a text, because tools
// like jq round numbers of 64 bits:
//
//	KEY<tab>JSON
//
// The key is a quoted Go string: it need not be UTF-8.
type Event budget.Event

// eventFields is the JSON of an Event.
type eventFields struct {
	ID                 uint64        `json:"id"`
	Key                quota.Key     `json:"-"`
	Percent            uint32        `json:"percent,omitempty"`
	Period             budget.Period `json:"period"`
	Balance            quota.Tokens  `json:"balance,omitempty"`
	Occasion           uint64        `json:"occasion,omitempty"`
	Needed             quota.Tokens  `json:"needed,omitempty"`
	Corrected          quota.Tokens  `json:"corrected,omitempty"`
	CorrectedToBalance quota.Tokens  `json:"corrected_to_balance,omitempty"`
	IsMeter            bool          `json:"meter,omitempty"`
}

// MarshalText implements encoding.TextMarshaler.
func (e Event) MarshalText() ([]byte, error) {
	fields, err := json.Marshal(eventFields(e))
	return fmt.Appendf(nil, "%q\t%s", string(e.Key), fields), err
}

// UnmarshalText implements encoding.TextUnmarshaler.
func (e *Event) UnmarshalText(text []byte) error {
	quoted, fields, _ := bytes.Cut(text, []byte("\t"))
	key, err := strconv.Unquote(string(quoted))
	if err != nil {
		return fmt.Errorf("the event %.200q does not begin with a quoted key", text)
	}
	strict := json.NewDecoder(bytes.NewReader(fields))
	strict.DisallowUnknownFields()
	if err := strict.Decode((*eventFields)(e)); err != nil {
		return fmt.Errorf("an event of %.200q: %w", key, err)
	}
	e.Key = quota.Key(key)
	return nil
}

// Bytes returns about how large the event is in a file or a log entry.
func (e Event) Bytes() int { return len(e.Key) + 300 }

func (b *Backup) checkEvents() error {
	var last uint64
	for i, e := range b.Events {
		if budget.Event(e).Invalid() || e.ID <= last {
			return fmt.Errorf(`item %d of its "events" is null, out of range or out of order. `+
				`Remove it, or use another copy`, i+1)
		}
		last = e.ID
	}
	return nil
}
