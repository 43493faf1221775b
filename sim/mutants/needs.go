package mutants

import (
	"slices"

	"github.com/quorate/quorate/sim/internal/draw"
)

// A hunt saves time by playing only the worlds that have what a bug needs. They are worlds of an ordinary sweep,
// unchanged, so a sweep finds the bug at that seed at the latest.

// costly are the features that make a world slow. A hunt leaves out their worlds, unless the mutant needs them.
var costly = []*draw.Feature{draw.Long, draw.Company, draw.Budgets}

// groupNeeds has the mutants that all need a feature.
var groupNeeds = map[*draw.Feature][]Mutant{
	draw.Budgets: slices.Concat(budgetMutants, stepMutants, localBudgetMutants),
	draw.Company: slices.Concat(
		invoiceMutants, refundMutants, stallMutants, writeIDMutants, meterMutants, settlementMutants, statementMutants,
		amountMutants, hugePeriodMutants,
	),
	draw.FinalMeter:     meterMutants,
	draw.Stalls:         stallMutants,
	draw.OnlyStoresFail: outageMutants,
	draw.LocalFirst:     localFirstMutants,
	draw.Outages:        localFullMutants,
	draw.Edits:          slices.Concat(generationMutants, overflowMutants),
	draw.Prefetching:    prefetchMutants,
	draw.FixedWindows:   windowMutants,
	draw.SlidingWindows: slidingMutants,
	draw.SmallLimits:    remoteChargeMutants,

	draw.LocalFirstBudgets: localBudgetMutants,

	draw.Billions:    slices.Concat(amountMutants, hugePeriodMutants),
	draw.HugePeriods: hugePeriodMutants,
}

// ownNeeds has what single mutants need besides, by the names that a sweep prints.
var ownNeeds = map[string][]string{
	"hold-waits-for-every-region": {"holds of a few seconds"},
	"local-first-hold-waits":      {"holds of a few seconds", "local-first tariffs"},

	"removed-override-empties-bystanders": {"routine edits beside bystanders"},

	"credit-beside-a-growing-share":   {"edits of rules and weights"},
	"old-data-is-trusted":             {"stores that lose data"},
	"no-leadership-check":             {"deposed leaders that go on", "partitions"},
	"refund-on-expiry":                {"partitions"},
	"demand-by-consumption":           {"steady demand after the healing"},
	"half-windows":                    {"fixed windows"},
	"doubt-refunds-earlier-usage":     {"lost replies of stores"},
	"repaid-debt-returns":             {"lowered rates"},
	"window-by-the-own-clock":         {"clocks that are set"},
	"raise-gives-nothing":             {"raised rates"},
	"overflow-stays":                  {"raised rates"},
	"adopted-by-the-first":            {"edits of rules and weights", "two agents in each region"},
	"refund-sent-again":               {"refunds of rates", "lost replies of stores"},
	"refund-above-the-burst":          {"refunds of rates"},
	"refund-frees-too-much":           {"settlements of rates", "sliding windows"},
	"debt-without-end":                {"max_debt"},
	"advance-without-end":             {"on_cold_start: admit"},
	"debt-on-a-debt":                  {"max_debt"},
	"debt-ends-with-the-lease":        {"max_debt"},
	"debt-ends-with-an-assignment":    {"max_debt"},
	"settlement-without-debt":         {"settlements of rates", "max_debt"},
	"settlement-without-floor":        {"settlements of rates"},
	"uncharged-and-untold":            {"settlements of rates"},
	"window-share-grows-with-tokens":  {"edits of rules and weights"},
	"backup-without-shortened":        {"restores of a backup"},
	"restore-marks-nothing":           {"restores of a backup"},
	"period-named-by-its-charges":     {"restores of a backup"},
	"agents-do-not-count-their-peers": {"two agents in each region", "store outages"},
	"full-burst-for-each-agent":       {"two agents in each region", "on_store_failure: local_full"},
	"rate-returns-to-its-keys":        {"rates that are removed and come back"},
	"enforcement-keeps-its-keys":      {"changes of enforcement"},
	"raised-again-is-new":             {"temporary limits"},
	"late-region-starts-full":         {"edits of rules and weights", "lost messages"},
	"wakes-with-the-deadline":         {"partitions", "idle regions"},
	"window-record-ends-with-it":      {"clocks that are set"},

	"settlement-follows-the-edit": {"edits of what a meter counts"},
	"final-cost-has-no-ticket":    {"stores that lose data"},

	"marks-are-not-restored":            {"stores that lose data"},
	"unanswered-settlement-is-refunded": {"slow stores"},

	"every-open-charge-is-at-stake": {"customers who share a limit"},
	"tally-serves-only-its-region":  {"customers who move"},

	"lost-payment-is-not-counted": {"two rates in a rule"},
	"payment-counts-twice":        {"repeated messages"},
	"pool-pays-without-a-commit":  {"lost proposals"},

	"new-key-opened-before-its-account-moves": {"edits of a tariff"},
}

// needs returns the names of the features that the worlds of the mutant's hunt have.
func (m Mutant) needs() []string {
	names := slices.Clone(ownNeeds[m.Name])
	for feature, group := range groupNeeds {
		if slices.ContainsFunc(group, func(o Mutant) bool { return o.Name == m.Name }) {
			names = append(names, feature.Name)
		}
	}
	return names
}

// hunterFlags returns the flags with which the hunter chooses these worlds.
func (m Mutant) hunterFlags() (flags []string) {
	needs := m.needs()
	for _, name := range needs {
		flags = append(flags, "-with", name)
	}
	for _, feature := range costly {
		if !slices.Contains(needs, feature.Name) {
			flags = append(flags, "-without", feature.Name)
		}
	}
	return flags
}
