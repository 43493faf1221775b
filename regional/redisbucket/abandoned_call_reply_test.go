package redisbucket

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/redis/go-redis/v9"

	"github.com/quorate/quorate/coordinator/quota"
)

// errorReply is an error reply of a server or a proxy.
type errorReply string

func (e errorReply) Error() string { return string(e) }
func (errorReply) RedisError()     {}

// replaceReply is a hook that lets Redis run the next take, and replaces its reply by an error.
type replaceReply struct {
	reply errorReply
	// wasRedirected says that the take was first written to another node.
	wasRedirected bool
	isDone        atomic.Bool
}

func (*replaceReply) DialHook(next redis.DialHook) redis.DialHook          { return next }
func (*replaceReply) ProcessHook(next redis.ProcessHook) redis.ProcessHook { return next }

func (h *replaceReply) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return func(ctx context.Context, cmds []redis.Cmder) error {
		err := next(ctx, cmds)
		last := cmds[len(cmds)-1]
		for _, arg := range last.Args() {
			if number, isTake := arg.(*stamp); isTake && !h.isDone.Swap(true) {
				if h.wasRedirected {
					_, _ = number.MarshalBinary()
				}
				last.(values).SetVal(nil)
				last.SetErr(h.reply)
				return h.reply
			}
		}
		return err
	}
}

func TestAnErrorReplyDoesNotHideACharge(t *testing.T) {
	for name, hook := range map[string]*replaceReply{
		"a proxy times out":      {reply: "upstream failure"},
		"the new node times out": {reply: "MOVED 1 127.0.0.1:1", wasRedirected: true},
	} {
		t.Run(name, func(t *testing.T) {
			s := openAt(t, shared.URL(), nil)
			st := connected(t, s)
			giveTables(t, s.Budgets(), 5)
			s.client.Load().AddHook(hook)
			res, _ := s.Take(t.Context(), both(st, ask("all", 1, tenADay), spend("ann", 3)))
			if net, err := chargedBy(t, res); err != nil || !slices.Equal(net, []quota.Tokens{3}) {
				t.Errorf("the call has charged %v, %v; want 3", net, err)
			}
		})
	}
}

func TestACallThatRedisRefusesIsNotInDoubt(t *testing.T) {
	t.Parallel()
	r := newLoggingRegion(t)
	st := connected(t, r.store)
	r.do("CONFIG", "SET", "maxmemory", "1")
	res, err := r.store.Take(t.Context(), both(st, ask("all", 1, tenADay), spend("ann", 3)))
	if err == nil || len(res.Strays) > 0 {
		t.Errorf("have %d abandoned calls and %v, want only an error", len(res.Strays), err)
	}
}
