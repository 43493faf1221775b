package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// Every node must get the same state from the same log, also in a rolling upgrade or when it replays old entries. So
// the books change their behaviour only when the replicated cluster version does. This file selects one implementation
// of behaviour for each version, which keeps version checks out of the other files:
//
//	newestVersion ◄── version16 ◄── version15 ◄── version14 ◄── … ◄── version4 ◄── version3
//
// The methods of newestVersion are declared next to their callers. Each older version embeds the next newer one, and
// overrides what differs in its frozen_*.go. Those files serve only old logs, snapshots and backups.

// behaviour is all that the books do differently in some cluster version. newestVersion documents the methods.
type behaviour interface {
	accountBehaviour
	commandBehaviour
	capBehaviour
	editBehaviour
	mergeBehaviour
	isDue(s *shard, at quota.Micros) bool
}

type capBehaviour interface {
	requireFit(b *Books, a *account)
	requireFitAfterEdit(b *Books, a *account)
	requireFitAfterHandover(b *Books, shard int, a *account)
	limitPostponing(b *Books, r *region, all []Booking) []Booking
	needsPerKey(b *Books, booked *bookedLine, class string, largest, headroom quota.Tokens) bool
	capLoneKeys(b *Books, r *region, bk *Booking, hasGrownDefault bool)
	requireLoneCaps(b *Books)
}

type commandBehaviour interface {
	passTime(b *Books, p *Command)
	numberBatch(b *Books, r *region, bk *Booking)
	erasedDomain(s Selector) uint64
	keepsTombstone(b *Books, e *Erasure) bool
	withoutErased(b *Books, booked *bookedLine, bk Booking) *Booking
	chargeAll(b *Books, r *region, bk *Booking) []quota.Key
	began(b *Books, e usage.Entry, absentSince quota.Micros) quota.Micros
	retire(b *Books, k quota.Key)
	earlyRefunds(entries []usage.Entry) (early, rest []usage.Entry)
	amend(b *Books, m *Amendment)
	sharesPeriods() bool
	joinsNearDates() bool
	keepsLongerPeriods(b *Books, d *dateChange) bool
	rechecks(booked *bookedLine, a *account) bool
	grantUncounted(b *Books, r *region, k quota.Key, a *account, proposed quota.Tokens) quota.Tokens
	chargedSuccessor(b *Books, successor quota.Key, a *account)
}

type editBehaviour interface {
	limitOf(set *rules.Set, k quota.Key) *rules.Limit
	indexPlans(set *rules.Set) planIndex
	indexFinalMeters(set *rules.Set) finalMeters
	noteEdit(b *Books, was *rules.Set) (moved bool)
	keepClosedNames(b *Books, from quota.Key, a *account)
	lineages(b *Books) map[string]*rules.Lineage
	renewsAlike(was, l *rules.Limit) bool
	recountAll(b *Books, was Config, moved bool, single map[quota.Key]bool)
	openSingle(b *Books, k quota.Key)
	checkLoneKeys(b *Books, set *rules.Set)
	writeIDHorizon(b *Books) quota.Micros
}

func (c Config) behaviour() behaviour {
	switch v := c.Cluster; {
	case v >= quota.CommandsVersion:
		return newestVersion{}
	case v == quota.SettlementVersion:
		return version16{}
	case v == quota.DefaultsVersion:
		return version15{}
	case v >= quota.OutageVersion:
		return version14{}
	case v == quota.StrictVersion:
		return version12{}
	case v == quota.TeamsVersion:
		return version11{}
	case v == quota.FleetVersion:
		return version10{}
	case v == quota.ResilienceVersion:
		return version9{}
	case v == quota.FailoverVersion:
		return version8{}
	case v == quota.EnforcementVersion:
		return version7{}
	case v == quota.ScaleVersion:
		return version6{}
	case v == quota.InvoiceVersion:
		return version5{}
	case v == quota.CustomerVersion:
		return version4{}
	}
	return version3{}
}

// chooseBehaviour gives the books and their accounts the behaviour of the configured version.
func (b *Books) chooseBehaviour() {
	b.behaviour = b.cfg.behaviour()
	b.version = b.behaviour
}

// behaviourFor returns the behaviour that charges a batch. It is that of the books, unless the batch is from before
// their upgrade.
func (b *Books) behaviourFor(bk *Booking) behaviour {
	if b.cfg.Cluster >= quota.EnforcementVersion && bk.predatesUpgrade() {
		return withUndatedEntries{}
	}
	return b.behaviour
}

func (bk *Booking) predatesUpgrade() bool {
	return slices.ContainsFunc(bk.Entries, func(e usage.Entry) bool { return !e.IsDated() })
}

// upgrade switches to the configured version, and migrates the state for each version that it passes. It reports
// whether the accounts' limits must be looked up again, as after an edit of the rules.
func (b *Books) upgrade(was Config) (edited bool) {
	b.chooseBehaviour()
	reaches := func(v quota.ClusterVersion) bool { return was.Cluster < v && v <= b.cfg.Cluster }
	if reaches(quota.InvoiceVersion) {
		b.givePeriods()
		edited = true // counters are stricter about their keys from now on
	}
	if reaches(quota.EnforcementVersion) && b.Len() > 0 {
		b.recallRestore()
		b.makeAllDue() // prepaid accounts get their months
	}
	if reaches(quota.FleetVersion) {
		b.beginWriteIDs()
	}
	if reaches(quota.StrictVersion) {
		b.retired.begin()
		b.plans = b.behaviour.indexPlans(was.Rules)
	}
	if reaches(quota.DefaultsVersion) {
		b.plans = b.behaviour.indexPlans(was.Rules)
	}
	if reaches(quota.SettlementVersion) {
		b.setSumRanges()
	}
	if reaches(quota.OutageVersion) || reaches(quota.DefaultsVersion) {
		b.meters = b.behaviour.indexFinalMeters(b.cfg.Rules)
	}
	return edited
}

// upgradeIsEdit reports whether the step to a version must visit all accounts, as an edit of the rules does. Before
// version 12, any of them may be overgranted, or have a plan limit that an edit has changed. Before version 16,
// none has inherited its customer's billing date.
func (b *Books) upgradeIsEdit(to quota.ClusterVersion) bool {
	reaches := func(v quota.ClusterVersion) bool { return b.cfg.Cluster < v && v <= to }
	return reaches(quota.StrictVersion) && b.Len() > 0 || reaches(quota.SettlementVersion) && b.hasDatesToShare()
}

// upgradeChangesEnds reports whether the step to a version changes what a period states at its end. From version 17 on,
// refunds expire later, and an unused period before the first billing date is not stated.
func (b *Books) upgradeChangesEnds(to quota.ClusterVersion) bool {
	return b.cfg.Cluster < quota.CommandsVersion && quota.CommandsVersion <= to
}

// keepsVersion reports whether the cluster version is the same as in the previous configuration.
func (b *Books) keepsVersion(was Config) bool { return was.Cluster == b.cfg.Cluster }

// Needs returns the minimum cluster version that supports every field set in the command.
func (p *Command) Needs() quota.ClusterVersion {
	if p.needsCommands() {
		return quota.CommandsVersion
	}
	if len(p.Awaited) > 0 || slices.ContainsFunc(p.Accounts, Account.needsSettlement) {
		return quota.SettlementVersion
	}
	if slices.ContainsFunc(p.Events, func(e Event) bool { return e.Period.LimitName != "" }) {
		return quota.SettlementVersion
	}
	if p.needsSharedDates() {
		return quota.SettlementVersion
	}
	if p.needsDefaults() {
		return quota.DefaultsVersion
	}
	if p.needsImports() {
		return quota.OutageVersion
	}
	if p.needsStrict() {
		return quota.StrictVersion
	}
	if p.needsWriteIDs() {
		return quota.FleetVersion
	}
	if p.needsResilience() {
		return quota.ResilienceVersion
	}
	if len(p.Moves) > 0 {
		return quota.FailoverVersion
	}
	if p.needsTimes() {
		return quota.EnforcementVersion
	}
	if slices.ContainsFunc(p.Bookings, func(bk Booking) bool { return bk.StaysStale }) {
		return quota.ScaleVersion
	}
	if p.needsInvoices() {
		return quota.InvoiceVersion
	}
	if p.needsCustomers() {
		return quota.CustomerVersion
	}
	return quota.BudgetVersion
}

func (p *Command) needsCommands() bool {
	if p.Amendment != nil && slices.ContainsFunc(p.Amendment.Changes, func(c Change) bool { return c.MovesLonger }) {
		return true
	}
	isNew := func(e Event) bool { return e.IsMeter || e.Period.OveragePlan != "" }
	return slices.ContainsFunc(p.Events, isNew) || slices.ContainsFunc(p.Accounts, Account.needsCommands)
}

func (a Account) needsCommands() bool {
	if a.Statement.Change != nil || len(a.Statement.Outlasting) > 0 {
		return true
	}
	c := a.Customer
	if c == nil {
		return false
	}
	if c.Record != nil && slices.ContainsFunc(c.Record.Edits, func(e Edit) bool { return e.Plan != "" }) {
		return true
	}
	return slices.ContainsFunc(c.Closed, func(p Period) bool { return p.OveragePlan != "" })
}

func (a Account) needsSettlement() bool {
	hasHoldsOfRegions := slices.ContainsFunc(a.Holds, func(h Hold) bool { return h.Region != "" })
	isNamed := func(p Period) bool { return p.LimitName != "" }
	hasLimitNames := isNamed(a.Running.Period) || a.Customer != nil && slices.ContainsFunc(a.Customer.Closed, isNamed)
	return hasHoldsOfRegions || hasLimitNames || len(a.Statement.Plans) > 0 || a.hasWideSums()
}

func (p *Command) needsSharedDates() bool {
	if p.Amendment != nil && slices.ContainsFunc(p.Amendment.Changes, func(c Change) bool { return c.OwnAnchor }) {
		return true
	}
	return slices.ContainsFunc(p.Accounts, func(a Account) bool {
		return a.Inherited != nil || a.Customer != nil && a.Customer.Record != nil && a.Customer.Record.Shared != nil
	})
}

func (p *Command) needsDefaults() bool {
	if len(p.Positions)+len(p.Events) > 0 || p.Expire != 0 || slices.ContainsFunc(p.Accounts, Account.needsDefaults) {
		return true
	}
	if p.Amendment != nil && slices.ContainsFunc(p.Amendment.Changes, func(c Change) bool { return c.Plan != 0 }) {
		return true
	}
	if slices.ContainsFunc(p.Copies, func(c usage.WriteCopy) bool { return needDefaults(c.Entries) }) {
		return true
	}
	return slices.ContainsFunc(p.Bookings, Booking.needsDefaults) || slices.ContainsFunc(p.Handed, Booking.needsDefaults)
}

func (bk Booking) needsDefaults() bool {
	return bk.PrevNumber != 0 || bk.First || needDefaults(bk.Entries) || needDefaults(bk.Denied)
}

func needDefaults(entries []usage.Entry) bool {
	for i := range entries {
		if entries[i].Plan != 0 || entries[i].Until != 0 {
			return true
		}
	}
	return false
}

func (a Account) needsDefaults() bool {
	if a.Running.needsDefaults() || !a.Statement.IsZero() || len(a.Holds) > 0 {
		return true
	}
	return a.Customer != nil && (a.Customer.Doubtful != 0 || slices.ContainsFunc(a.Customer.Closed, Period.needsDefaults))
}

func (p Period) needsDefaults() bool {
	return p.ChargedCarry != 0 || p.PaidCarry != 0 || p.HasBalance || p.ClosedAs != "" || p.HasStatement
}

func (p *Command) needsImports() bool {
	if p.Amendment != nil && slices.ContainsFunc(p.Amendment.Changes, func(c Change) bool { return c.ImportsPlan }) {
		return true
	}
	return slices.ContainsFunc(p.Accounts, Account.needsImports)
}

func (a Account) needsImports() bool {
	hasImported := func(p Period) bool { return p.Imported != 0 }
	if hasImported(a.Running.Period) {
		return true
	}
	return a.Customer != nil && (a.Customer.PlanImported || slices.ContainsFunc(a.Customer.Closed, hasImported))
}

func (p *Command) needsStrict() bool {
	return p.AgentTime != 0 || len(p.Tombstones) > 0 || slices.ContainsFunc(p.Accounts, Account.needsStrict)
}

func (a Account) needsStrict() bool {
	return a.LowestPlan != 0 || a.Customer != nil && len(a.Customer.Late)+len(a.Customer.Payments) > 0
}

func (p *Command) needsWriteIDs() bool {
	if len(p.Copies)+len(p.Released) > 0 {
		return true
	}
	hasWriteIDs := func(bk Booking) bool { return len(bk.WriteIDs)+len(bk.Recovered) > 0 }
	return slices.ContainsFunc(p.Bookings, hasWriteIDs) || slices.ContainsFunc(p.Handed, hasWriteIDs)
}

func (p *Command) needsResilience() bool {
	if len(p.Gaps) > 0 || slices.ContainsFunc(p.Accounts, Account.wasOverdrawn) {
		return true
	}
	return slices.ContainsFunc(p.Absences, func(x Absence) bool { return x.Dropped })
}

func (a Account) wasOverdrawn() bool {
	return a.Customer != nil && slices.ContainsFunc(a.Customer.Closed, func(p Period) bool { return p.Overdrawn != 0 })
}

func (p *Command) needsTimes() bool {
	if len(p.Deferred)+len(p.Settled) > 0 || p.Erase != nil && p.Erase.At != 0 {
		return true
	}
	isDated := func(bk Booking) bool {
		return slices.ContainsFunc(bk.Entries, usage.Entry.IsDated) || slices.ContainsFunc(bk.Denied, usage.Entry.IsDated)
	}
	hasPending := func(a Account) bool { return a.Customer != nil && len(a.Customer.Waiting)+len(a.Customer.Missing) > 0 }
	return slices.ContainsFunc(p.Bookings, isDated) || slices.ContainsFunc(p.Handed, isDated) ||
		slices.ContainsFunc(p.Accounts, hasPending)
}

func (p *Command) needsCustomers() bool {
	if len(p.Absences)+len(p.Forget) > 0 || p.Amendment != nil || p.Delivered > 0 {
		return true
	}
	return slices.ContainsFunc(p.Accounts, func(a Account) bool { return a.Customer != nil })
}

func (p *Command) needsInvoices() bool {
	if p.Amendment != nil && slices.ContainsFunc(p.Amendment.Changes, func(c Change) bool { return c.needsInvoices() }) {
		return true
	}
	if p.Turn != 0 || p.Restored || p.Erase != nil || len(p.Done) > 0 || len(p.Handed) > 0 {
		return true
	}
	return slices.ContainsFunc(p.Windows, func(w Window) bool { return w.Earlier != 0 }) ||
		slices.ContainsFunc(p.Absences, func(x Absence) bool { return x.Until != 0 }) ||
		slices.ContainsFunc(p.Accounts, func(a Account) bool { return a.Running != Running{} }) ||
		slices.ContainsFunc(p.Bookings, func(bk Booking) bool { return len(bk.Denied) > 0 })
}

// mergeBehaviour is the part of behaviour that concerns the old account of a merge and its successor.
type mergeBehaviour interface {
	staysBehind(a *account) bool
	sourcesOf(b *Books, successor quota.Key) []quota.Key
	missedPeriodOfEdit(b *Books, successor *account) bool
	takeWaitingRefunds(a *account) []Pending
	undateCharge(successor *account, e usage.Entry)
}
