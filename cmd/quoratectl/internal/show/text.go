package show

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/quorate/quorate/cmd/internal/output"
)

// UpgradeHint says what to do if the leader's release lacks what a command needs.
const UpgradeHint = "Upgrade the coordinators and the agents, and then run quoratectl cluster upgrade."

func OrEmpty(text *string) string {
	if text == nil {
		return ""
	}
	return *text
}

// ToTime returns the second of a time, nil for none.
func ToTime(m *timestamppb.Timestamp) *time.Time {
	if m == nil {
		return nil
	}
	return new(m.AsTime().Truncate(time.Second))
}

// Until returns a Unix time as text, nil for 0.
func Until(unix int64) *string {
	if unix == 0 {
		return nil
	}
	text := time.Unix(unix, 0).UTC().Format(time.RFC3339)
	return &text
}

// Number returns n as text. It is empty for 0, which means that there is none.
func Number(n uint64) string {
	if n == 0 {
		return ""
	}
	return strconv.FormatUint(n, 10)
}

// Some lists the first names.
func Some(names []string) string {
	const most = 5
	list := output.Line(strings.Join(names[:min(most, len(names))], ", "))
	if more := len(names) - most; more > 0 {
		list += fmt.Sprintf(" and %d more", more)
	}
	return list
}

// ToSecond returns the second of a Unix time in microseconds.
func ToSecond(us int64) time.Time { return time.UnixMicro(us).UTC().Truncate(time.Second) }

// TimeText returns a time, "" for nil.
func TimeText(t *time.Time) string {
	if t == nil {
		return ""
	}
	return t.Format(time.RFC3339)
}
