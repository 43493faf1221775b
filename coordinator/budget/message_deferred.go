package budget

// Deferred is a settlement that waits for its region's store.
type Deferred struct {
	// ID is never 0.
	ID uint64
	// Body is for package settle. Nobody changes it.
	Body []byte
}

const (
	// deferredBytes bounds the settlements of a message.
	deferredBytes = 1 << 20
	// deferredLine is the line whose round is asked for, when settlements wait for any round.
	deferredLine = 0
)

func (d Deferred) bytes() int { return keyBytes("") + len(d.Body) }

func (d Deferred) invalid() bool { return d.ID == 0 || len(d.Body) == 0 }

// firstDeferred returns as many as one message takes.
func firstDeferred(all []Deferred) []Deferred {
	n := 0
	for bytes := 0; n < len(all) && bytes < deferredBytes; n++ {
		bytes += all[n].bytes()
	}
	return all[:n:n]
}
