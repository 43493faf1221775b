package world

import (
	"runtime/debug"
	"testing"
)

func TestMain(m *testing.M) {
	debug.SetGCPercent(400) // a run has a small live heap and a high allocation rate
	m.Run()
}
