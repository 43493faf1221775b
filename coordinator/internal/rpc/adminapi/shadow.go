package adminapi

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/billing"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

type shadowService struct {
	quoratev1.UnimplementedShadowServer
	*Service
}

// SetShadow implements quoratev1.ShadowServer.
func (s shadowService) SetShadow(
	ctx context.Context, req *quoratev1.SetShadowRequest,
) (*quoratev1.SetShadowResponse, error) {
	resp := &quoratev1.SetShadowResponse{}
	regions, index, err := s.commit(ctx, req, resp)
	err = rpc.ToStatus(s.node, err)
	s.LogCall(ctx, billing.OneLine(billing.Because(describeShadowRequest(req), req.GetReason())), "done", err)
	if err != nil {
		return nil, err
	}
	if req.GetRegion() != "" {
		regions = []string{req.GetRegion()}
	}
	isElsewhere := func(region string) bool { return !slices.Contains(regions, region) }
	resp.ShadowAgentRegions = slices.DeleteFunc(s.shadowAgentRegions(), isElsewhere)
	resp.PendingRegions = s.feed.Await(ctx, regions, index)
	return resp, nil
}

// commit changes the switches, and fills in resp.Switches. It returns the cluster's regions, and the log index of the
// change.
func (s shadowService) commit(
	ctx context.Context, req *quoratev1.SetShadowRequest, resp *quoratev1.SetShadowResponse,
) (regions []string, index uint64, err error) {
	s.shadowEdit.Lock()
	defer s.shadowEdit.Unlock()
	blocks := blocksService{Service: s.Service}
	e := &blocksEdit{}
	if err := blocks.prepare(ctx, req.GetReason(), e); err != nil {
		return nil, 0, err
	}
	asked := rules.ShadowSwitch{Domain: req.GetDomain(), Region: req.GetRegion()}
	if err := e.checkShadowRequest(asked, req); err != nil {
		return nil, 0, err
	}
	if req.GetOn() {
		e.op.Until, err = blocks.expiryAfter(ctx, req.GetForS())
		if err != nil {
			return nil, 0, err
		}
		e.turnOn(asked)
	} else {
		e.turnOff(asked)
	}
	err = s.node.Edit(ctx, e.op, func(v rpc.View, res ledger.Result) {
		index = res.Index
		resp.Switches = shadowSwitchesOf(v.Ledger.Blocks(), asked.Domain)
	})
	s.feed.Announce() // even after an error, because the edit may have been committed
	return e.regions, index, err
}

// checkShadowRequest refuses a misspelt domain or region, which would make an emergency stop seem to have worked. The
// switch of a domain or a region that no longer exists can still be turned off.
func (e *blocksEdit) checkShadowRequest(asked rules.ShadowSwitch, req *quoratev1.SetShadowRequest) error {
	switch {
	case asked.Domain == "":
		return invalidField("domain", "is missing")
	case !req.GetOn() && req.GetForS() != 0:
		return invalidField("for_s", "can only end shadow mode that is turned on")
	case !req.GetOn() && len(e.switchesWithin(asked)) > 0:
		return nil
	case !e.set.HasDomain(asked.Domain):
		return fmt.Errorf("%w: %s", billing.ErrRequest, e.set.NoSuchDomain(asked.Domain))
	case asked.Region != "" && !slices.Contains(e.regions, asked.Region):
		return fmt.Errorf("%w: the cluster has no region %.128q, only %s", billing.ErrRequest, asked.Region,
			strings.Join(e.regions, ", "))
	}
	return nil
}

// switchesWithin returns the switches that are on, and that apply nowhere but in the domain and region of s.
func (e *blocksEdit) switchesWithin(s rules.ShadowSwitch) []ledger.ShadowSwitch {
	return slices.DeleteFunc(e.before.ShadowSwitches(e.op.Now), func(other ledger.ShadowSwitch) bool {
		return other.Domain != s.Domain || !s.Covers(other.Region)
	})
}

// turnOn adds a switch, which replaces those within it. One that lasts longer stays, so that an emergency stop of one
// hour does not make a region go live at its end.
func (e *blocksEdit) turnOn(s rules.ShadowSwitch) {
	e.op.Add = []quota.Key{s.Key()}
	for _, other := range e.switchesWithin(s) {
		if !other.Outlasts(e.op.Until) {
			e.op.Remove = append(e.op.Remove, other.Block.Key)
		}
	}
}

// turnOff removes the switches within s. If a region goes live while the switch for all regions is on, each other
// region gets a copy of that switch.
func (e *blocksEdit) turnOff(s rules.ShadowSwitch) {
	for _, other := range e.switchesWithin(s) {
		e.op.Remove = append(e.op.Remove, other.Block.Key)
	}
	everywhere, isOn := e.before.Get(rules.ShadowSwitch{Domain: s.Domain}.Key(), e.op.Now)
	if s.Region == "" || !isOn {
		return
	}
	e.op.Remove = append(e.op.Remove, everywhere.Key)
	e.op.Until = everywhere.Until
	e.op.Origin = everywhere.Origin
	e.op.ExtendOnly = true
	for _, region := range e.regions {
		if region != s.Region {
			e.op.Add = append(e.op.Add, rules.ShadowSwitch{Domain: s.Domain, Region: region}.Key())
		}
	}
}

// describeShadowRequest words a request for the audit log.
func describeShadowRequest(req *quoratev1.SetShadowRequest) string {
	state := "off"
	if req.GetOn() {
		state = "on"
	}
	where := cmp.Or(req.GetRegion(), "all regions")
	text := fmt.Sprintf("%.200s: turn shadow mode %s in %.128s", req.GetDomain(), state, where)
	if req.GetForS() != 0 {
		text += " for " + (time.Duration(req.GetForS()) * time.Second).String()
	}
	return text
}

// shadowAgentRegions returns the sorted regions that have an agent with the setting shadow_mode.
func (s *Service) shadowAgentRegions() []string {
	return slices.Sorted(maps.Keys(s.streams.ShadowAgents()))
}

// shadowSwitchesOf returns the switches that are on in a domain, or in all domains if it is empty.
func shadowSwitchesOf(blocks ledger.Blocks, domain string) (all []*quoratev1.ShadowSwitch) {
	for _, s := range blocks.ShadowSwitches(rpc.UnixTime()) {
		if domain != "" && s.Domain != domain {
			continue
		}
		all = append(all, &quoratev1.ShadowSwitch{
			Domain: s.Domain, Region: s.Region, Until: billing.Timestamp(quota.Micros(s.Until) * quota.Second),
			Time: wallTime(s.Origin.Time), Who: s.Origin.Who, Proven: s.Origin.Proven, Reason: s.Origin.Message,
		})
	}
	return all
}
