package lease

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/sim/transcript"
)

// Scenarios are little plays: a command a line, and below it, indented, what the
// keeper says and what becomes of the region's store.
//
//	advance 4s [mono=|boot=|real=|store=±d]  time passes; a clock may jump beside it
//	sync [replaces=id]                       the agent reads the store and sends a request
//	away [session=] [epoch=]                 the agent does not reach the store, and asks which
//	                                         shares sleep; it knows those of a session to an epoch
//	answer [seq=] [session=] [ttl=] [trust=] [asleep=key] …  the coordinator answers the last request
//	again                                    the last answer arrives once more
//	push / failed / redirected / leave [last]  what their names say
//	next [usage] [urgent] [applied]          when the next sync is due
//	incarnate id, reset id, renew session=   another agent, or an operator, did this; reset
//	                                         begins a life of the store that has lost everything
//	status                                   the region and the agent's phase
//	shares                                   until when shares sleep, here and elsewhere
func TestScenarios(t *testing.T) {
	transcript.Test(t, "testdata/*.txt", func(story *transcript.Story) func(transcript.Command) {
		s := &stage{
			Story: story, store: bucket.NewStore(60 * quota.Second),
			clock: Clock{Mono: 100 * quota.Second, Boot: 200 * quota.Second, Real: 300 * quota.Second},
			redis: 1000 * quota.Second,
			keeper: New(Config{
				Region: "eu", Agent: "eu-1", Timing: quota.DefaultTiming(),
				Rand: func() float64 { return 0.5 },
			}),
		}
		s.store.Incarnate(s.redis, "i1")
		return s.run
	})
}

type stage struct {
	*transcript.Story
	clock  Clock
	redis  quota.Micros
	store  *bucket.Store
	keeper *Keeper
	last   quota.SyncResponse
}

func (s *stage) run(c transcript.Command) {
	words, args := c.Words, c.Args
	switch words[0] {
	case "advance":
		d := s.micros(words[1])
		s.clock.Mono += d + s.micros(args["mono"])
		s.clock.Boot += d + s.micros(args["boot"])
		s.clock.Real += d + s.micros(args["real"])
		s.redis += d + s.micros(args["store"])
	case "sync":
		s.sync(args)
	case "answer":
		s.last = s.response(args)
		s.receive()
	case "push":
		r := s.response(args)
		s.last = quota.SyncResponse{Cluster: r.Cluster, Config: r.Config, Assignments: r.Assignments}
		s.receive()
	case "again":
		s.receive()
	case "failed":
		s.keeper.Failed(s.clock)
	case "redirected":
		s.keeper.Redirected(s.clock)
	case "leave":
		s.keeper.Leave(s.clock, len(words) > 1 && words[1] == "last")
	case "next":
		_, usage := args["usage"]
		_, urgent := args["urgent"]
		_, applied := args["applied"]
		s.Say("in %v", s.keeper.NextSync(s.clock, Pending{Usage: usage, Urgent: urgent, Applied: applied}).Duration())
	case "incarnate":
		s.store.Incarnate(s.redis, words[1])
	case "reset":
		s.store = bucket.NewStore(60 * quota.Second)
		s.store.Incarnate(s.redis, words[1])
	case "renew":
		if err := s.store.Renew(s.redis, "i1", quota.SessionID(s.Number(args["session"])), s.redis+10*quota.Second, s.redis+10*quota.Second); err != nil {
			s.Say("error: %v", err)
		}
	case "away":
		s.away(args)
	case "status":
		s.status()
	case "shares":
		st := s.store.State(s.redis)
		s.Say("those of others sleep for %v, those that sleep here for %v", max(0, st.Trust-st.Now).Duration(), max(0, st.Wake-st.Now).Duration())
	default:
		s.Fatalf("unknown command %q", c.Line)
	}
}

func (s *stage) sync(args map[string]string) {
	st := s.store.State(s.redis)
	req := s.keeper.Request(s.clock, st, Report{Replaces: args["replaces"], Config: st.Config})
	text := fmt.Sprintf("-> %d %s/%s incarnation %s session %d", req.Seq, req.Region, req.Agent, req.Incarnation.ID, req.Session)
	if req.Cluster != "" {
		text += " cluster " + req.Cluster
	}
	if req.Incarnation.Replaces != "" {
		text += " replaces " + req.Incarnation.Replaces
	}
	if req.Config != 0 {
		text += fmt.Sprintf(" config %d", req.Config)
	}
	if req.Stored != 0 {
		text += fmt.Sprintf(" stored %d", req.Stored)
	}
	if req.Drop {
		text += " drop"
		s.store.Drop(req.Session)
	}
	if req.Leaving {
		text += " leaving"
	}
	s.Say("%s", text)
}

func (s *stage) away(args map[string]string) {
	known := quota.Asleep{}
	if args["session"] != "" {
		known.Session, known.Epoch = quota.SessionID(s.Number(args["session"])), quota.Epoch(s.Number(args["epoch"]))
	}
	req, ok := s.keeper.Away(s.clock, known, 7)
	if !ok {
		s.Say("nobody to ask")
		return
	}
	if !req.StoreAway || req.Stored != 0 || req.Config != 7 || req.Drop {
		s.Errorf("want a question without a store, have %+v", req)
	}
	s.Say("-> %d %s/%s incarnation %s cluster %s: which sleep, after session %d epoch %d", req.Seq, req.Region, req.Agent, req.Incarnation.ID, req.Cluster, req.Session, req.Epoch)
}

func (s *stage) response(args map[string]string) quota.SyncResponse {
	r := quota.SyncResponse{Seq: s.keeper.seq, Receipt: 100 + s.keeper.seq, Cluster: "c1", TTL: 10 * time.Second, Trust: 50 * time.Second, Agents: 1}
	for k, v := range args {
		switch k {
		case "seq":
			r.Seq = s.Number(v)
		case "cluster":
			r.Cluster = v
		case "session":
			r.Session = quota.SessionID(s.Number(v))
		case "ttl":
			r.TTL = s.micros(v).Duration()
		case "trust":
			r.Trust = s.micros(v).Duration()
		case "asleep":
			r.Asleep = &quota.Asleep{Session: r.Session, Keys: []quota.Key{quota.Key(v)}}
		case "first":
			r.First = true
		case "agents":
			r.Agents = int(s.Number(v))
		case "config":
			r.Config = &quota.Config{Version: s.Number(v)}
		case "assign":
			r.Assignments = []quota.Assignment{{Key: "k", Session: r.Session, Epoch: quota.Epoch(s.Number(v))}}
		case "refuse":
			codes := map[string]quota.RefusalCode{
				"unknown": quota.RefusedUnknownRegion, "second": quota.RefusedSecondStore,
				"cluster": quota.RefusedWrongCluster, "busy": quota.RefusedBusy, "other": 99,
			}
			r.Refusal = &quota.Refusal{Code: codes[v], Message: "words of the coordinator"}
		default:
			s.Fatalf("unknown argument %q", k)
		}
	}
	return r
}

func (s *stage) receive() {
	e, err := s.keeper.Response(s.clock, s.last)
	if err != nil {
		s.Say("error: %v", err)
	}
	if e.Renew != nil {
		s.Say("renew session %d for %v", e.Renew.Session, (e.Renew.Deadline - s.redis).Duration())
		err := s.store.Renew(s.redis, e.Incarnation, e.Renew.Session, e.Renew.Deadline, e.Renew.Trust)
		if e.Renew.First {
			err = errors.Join(err, s.store.MarkFirst(e.Incarnation))
		}
		if err != nil {
			s.Say("store: %v", err)
		} else {
			s.keeper.Stored()
		}
	}
	if e.Asleep != nil {
		s.Say("asleep: %s", e.Asleep.Keys)
	}
	if e.Ahead != nil {
		s.Say("decide by config %d without storing it", e.Ahead.Version)
	}
	if e.Adopt != nil {
		s.Say("adopt config %d", e.Adopt.Version)
		if err := s.store.Adopt(s.redis, e.Incarnation, e.Adopt.Version, nil); err != nil {
			s.Say("store: %v", err)
		}
	}
	for _, a := range e.Apply {
		s.Say("apply %s epoch %d", a.Key, a.Epoch)
	}
}

func (s *stage) status() {
	st := s.store.State(s.redis)
	left := "on its standing shares"
	if st.Session != 0 && st.Now < st.Deadline {
		left = fmt.Sprintf("on leases for %v", (st.Deadline - st.Now).Duration())
	}
	s.Say("region: session %d, %s; agent: %s", st.Session, left, s.keeper.Phase(s.clock))
}

func (s *stage) micros(v string) quota.Micros { return quota.MicrosOf(s.Duration(v)) }
