package fsm

import (
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/quorate/quorate/coordinator/core/ledger"
)

// Stamp identifies a state by the index of the last applied entry and the hash of the ledger
// after it. On every node, the same index has the same hash.
type Stamp struct {
	Index uint64
	Hash  [32]byte
}

// stamps is how many stamps are kept, so that nodes can be compared at the same index. They
// last for minutes in an idle cluster, and for seconds in a busy one.
const stamps = 1024

// FSM is a raft.FSM over one ledger. Raft calls Apply, Snapshot and Restore
// from one goroutine; View and the stamps may be read from any.
type FSM struct {
	mu     sync.RWMutex
	ledger *ledger.Ledger
	last   Stamp
	ring   [stamps]Stamp
	stop   *func(error) // a pointer, so that an FSM stays comparable
	// err is that of the first entry that could not be read. The state is wrong from that entry on.
	err error
}

// New returns the state before the first entry. It panics at an entry that it cannot read.
func New() *FSM { return NewStopping(func(err error) { panic(err.Error()) }) }

// NewStopping is New with a function that is called in the place of the panic, once. It must end the node, and
// must not use the FSM.
func NewStopping(stop func(error)) *FSM {
	f := &FSM{ledger: ledger.New(), stop: &stop}
	f.last = Stamp{Hash: f.ledger.Hash()}
	return f
}

// Apply applies one log entry and returns its ledger.Result. It stops the node if it cannot read the
// entry, or its rules. Other nodes may apply it, and a node that skipped it would differ from them.
// From then on it refuses all entries.
func (f *FSM) Apply(log *raft.Log) any {
	batch, err := Decode(log.Data)
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.err != nil {
		return ledger.Result{Index: log.Index, Refused: f.err}
	}
	var res ledger.Result
	if err == nil {
		res = f.ledger.Apply(log.Index, batch)
		err = unreadableRules(batch, res)
	}
	if err != nil {
		f.err = fmt.Errorf("apply log entry %d of term %d: %w", log.Index, log.Term, err)
		(*f.stop)(f.err)
		return ledger.Result{Index: log.Index, Refused: f.err}
	}
	f.stamp()
	return res
}

// unreadableRules returns an error if the ledger could not read rules that their leader has read. Rules
// without an origin come from a program that leaves the check to the ledger: for them a refusal is an answer.
func unreadableRules(b ledger.Batch, res ledger.Result) error {
	for i, err := range res.Errs {
		if op, ok := b.Ops[i].(ledger.SetRules); ok && op.Origin != (ledger.Origin{}) && errors.Is(err, ledger.ErrRules) {
			return fmt.Errorf("the stored rules cannot be read: %w", err)
		}
	}
	return nil
}

// Err returns why the node has to stop, nil while all entries could be read.
func (f *FSM) Err() error {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return f.err
}

// stamp publishes the present state. The caller holds the lock.
func (f *FSM) stamp() {
	f.last = Stamp{Index: f.ledger.Index(), Hash: f.ledger.Hash()}
	f.ring[f.last.Index%stamps] = f.last
}

// View calls read with the ledger while no entry is being applied. The ledger
// and what it returns must not be used after read has returned.
func (f *FSM) View(read func(*ledger.Ledger)) {
	f.mu.RLock()
	defer f.mu.RUnlock()
	read(f.ledger)
}

// Last returns the stamp of the last applied entry. Raft's AppliedIndex may be higher.
func (f *FSM) Last() Stamp {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return f.last
}

// Hash returns the hash of the state at a recent index. ok is false if the index is not applied
// here yet, was no entry of the ledger, or is too old.
func (f *FSM) Hash(index uint64) (hash [32]byte, ok bool) {
	f.mu.RLock()
	defer f.mu.RUnlock()
	s := f.ring[index%stamps]
	return s.Hash, s.Index == index && index != 0
}

// Snapshot copies the state. The accounts of budgets are copied later, and all is encoded later, so that entries wait
// as little as possible.
func (f *FSM) Snapshot() (raft.FSMSnapshot, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.err != nil { // raft would delete the entry
		return nil, f.err
	}
	s := &snapshot{state: f.ledger.WithoutBooks(), mu: &f.mu}
	if books := f.ledger.Books(); books != nil {
		s.books = books.BeginCopy()
	}
	return s, nil
}

// Restore replaces the state by a snapshot. If anything in the snapshot is wrong, the state stays
// as it is.
func (f *FSM) Restore(r io.ReadCloser) error {
	defer r.Close()
	state, err := ReadSnapshot(r)
	if err != nil {
		return fmt.Errorf("restore snapshot: %w", err)
	}
	l, err := ledger.Restore(state)
	if err != nil {
		return fmt.Errorf("restore snapshot: %w", err)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.ledger, f.ring = l, [stamps]Stamp{}
	f.stamp()
	return nil
}

// Renumbered is an FSM whose snapshots have higher numbers than the cluster has given out, see
// ledger.Renumber.
type Renumbered struct{ *FSM }

// Snapshot implements raft.FSM.
func (r Renumbered) Snapshot() (raft.FSMSnapshot, error) {
	r.mu.Lock()
	r.ledger.Renumber(time.Now())
	r.stamp()
	r.mu.Unlock()
	return r.FSM.Snapshot()
}
