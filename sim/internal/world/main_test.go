package world

import (
	"runtime/debug"
	"testing"
)

func TestMain(m *testing.M) {
	debug.SetGCPercent(400) // a world keeps little memory, and allocates much
	m.Run()
}
