package edits

import (
	"errors"
	"slices"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/internal/onecounter/ratemodel"
	"github.com/quorate/quorate/sim/internal/plan"
)

// operate tells the model of an operator's step, and commits what package adminapi would. It skips a step that has no
// object, like the reset of an unlimited key, so that a series stays valid when it shrinks.
func (r *run) operate(s step) error {
	if r.quorumLost {
		return nil
	}
	switch s.verb {
	case setRule, removeRule, rollBack:
		r.rules = r.rules.after(s)
		r.model.SetRules(r.rules.current)
		if r.losesEdits {
			return nil
		}
		return r.cluster.Commit(ledger.SetRules{Sources: documents(r.rules.current)})
	case setTemporary, removeTemporary, setCustom, removeCustom, resetKey, resetRule:
		return r.editKey(s)
	case addRegion:
		return r.addRegion(s.region, s.number)
	case drainRegion, removeRegion:
		return r.retireRegion(s)
	case stepDown:
		r.model.Elect()
		r.cluster.Elect()
	case loseQuorum:
		r.quorumLost = true
		r.model.LoseQuorum()
		for _, region := range r.regions {
			r.cluster.Inject(plan.Event{Kind: plan.Cut, Region: region})
		}
	default:
		return errors.New("this command belongs before start")
	}
	return nil
}

func (r *run) editKey(s step) error {
	if r.model.Limit(s.key).IsUnlimited() {
		return nil
	}
	rule := r.cluster.Config().Rules().Match(s.key.Domain, r.resolve(s.key))
	if rule == nil || len(rule.Limits) == 0 {
		return errors.New("the cluster has no limit for this key")
	}
	switch s.verb {
	case resetKey:
		return r.resetKey(s.key, rule)
	case resetRule:
		r.awaitRollout() // as quoratectl does
		r.model.ResetRule(r.rules.current.Match(s.key).Selector)
		return r.cluster.Commit(ledger.ResetRule{Rule: rule.ID})
	case setCustom, removeCustom:
		r.model.SetCustom(s.key, s.limit.Rate)
		return r.setRate(s, rule, ledger.NoEnd)
	default:
		const oneYear = 365 * 24 * 3600
		r.model.SetTemporary(s.key, s.limit.Rate)
		return r.setRate(s, rule, int64(fullHour/quota.Second)+oneYear)
	}
}

// resolve returns the entries under which the cluster stores a key.
func (r *run) resolve(k ratemodel.Key) []rules.Entry {
	return r.cluster.Config().Rules().Resolve(k.Domain, entries(k), nil)
}

// setRate gives a key the rate of a step, or removes the key's rate if the step has none.
func (r *run) setRate(s step, rule *rules.Rule, until int64) error {
	name := rule.SingleKey(s.key.Domain, r.resolve(s.key), 0)
	rate := quota.KeyLimit{Key: name, Requests: s.limit.Requests, Per: micros(s.limit.Unit)}
	one := []ledger.KeyLimit{{KeyLimit: rate, Until: until}}
	if s.limit.Rate == (ratemodel.Rate{}) {
		return r.cluster.Commit(ledger.SetLimits{Remove: one})
	}
	return r.cluster.Commit(ledger.SetLimits{Set: one})
}

func (r *run) resetKey(k ratemodel.Key, rule *rules.Rule) (err error) {
	var window rules.Window
	if l := &rule.Limits[0]; l.InFixedWindows() {
		window, err = l.WindowHere(fullHour + r.cluster.Now())
		if err != nil {
			return err
		}
	}
	name := rules.Renamed(rule.WindowKey(k.Domain, r.resolve(k), 0, window), 0)
	reset := quota.KeyLimit{Key: name, Reset: r.cluster.Config().Version + 1}
	r.model.ResetKey(k)
	return r.cluster.Commit(ledger.SetLimits{Set: []ledger.KeyLimit{{KeyLimit: reset}}})
}

// addRegion changes a region's weight, or adds it. A new region gets requests once it has the rules.
func (r *run) addRegion(name string, weight int64) error {
	op := ledger.AddRegion{Region: name, Weight: weight}
	if slices.Contains(r.regions, name) {
		r.model.Reweigh()
		return r.cluster.Commit(op)
	}
	r.model.Join()
	if err := r.cluster.Commit(op); err != nil {
		return err
	}
	r.awaitRollout()
	r.regions = append(r.regions, name)
	return nil
}

// retireRegion drains a region. To remove it, it then takes its requests away.
func (r *run) retireRegion(s step) error {
	i := slices.Index(r.regions, s.region)
	if i < 0 || s.region == homeRegion {
		return nil
	}
	r.model.Reweigh()
	err := r.cluster.Commit(ledger.DrainRegion{Region: s.region})
	if err != nil || s.verb == drainRegion {
		return err
	}
	r.regions = slices.Delete(r.regions, i, i+1)
	r.awaitRollout()
	r.model.Reweigh()
	return r.cluster.Commit(ledger.RemoveRegion{Region: s.region})
}

func (r *run) awaitRollout() { r.cluster.Sleep(micros(r.model.RolloutEnd() - r.now())) }
