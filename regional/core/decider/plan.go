package decider

import (
	"iter"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/decider/internal/cache"
	"github.com/quorate/quorate/regional/enforce"
)

// plan is what one request asks for by one set of rules. Only match.go writes it. Each of its parts has a counterpart in outcome.go:
//
//	                     asked      answered
//	the request          plan       outcome
//	a key of a rule      claim      count
//	a limit of that      question   item
type plan struct {
	descriptors []planned // in the order of the request
	claims      []claim
	questions   []question

	set *rules.Set // the rules that applied when it was made: see Enforcer.rulesNow

	// These are about rules in quota_mode: see alternatives.go.
	groups          []plannedGroup
	meterGroups     map[quota.Key][]groupNumber // of the alternatives that have each meter; nil without groups
	hasAlternatives bool
	unlimitedQuota  bool // an alternative outside of the groups always has room

	settles     bool // a cost is already spent
	reportsOnly bool // all its costs are spent according to `costs: after`, or to its mode
	// plannedAt chooses the fixed windows. It is Config.Wall when the request first needed one, and 0 before. So they stay the
	// same, however long the request waits and however often it is planned.
	plannedAt quota.Micros

	refusal error // why the request is invalid under these rules, or nil: see refusals.go

	name []byte // memory for the key that is looked up
}

// all yields each question with its claim.
func (p *plan) all() iter.Seq2[*claim, *question] {
	return func(yield func(*claim, *question) bool) {
		for i := range p.claims {
			c := &p.claims[i]
			for j := range c.n {
				if !yield(c, &p.questions[c.first+j]) {
					return
				}
			}
		}
	}
}

// planned is one descriptor of the request.
type planned struct {
	rule     *rules.Rule
	keyRule  *rules.Rule   // builds its keys; it differs from rule only after Enforcer.Conceal
	entries  []rules.Entry // as the rule spells them
	claim    int           // index in claims, and in the outcome's counts; -1 when nothing is counted
	replaced bool
	stated   statement
	metered  bool // meters count it, by claims of their own
	// isSkipped says that it has no rule, because that would have stored a secret.
	isSkipped bool
	// isAlternative says that its rule is in quota_mode, and is not replaced. Only then can it have a group.
	isAlternative bool
	group         groupNumber
	// sharedMeters are the meters that an earlier alternative charges in its place, as indexes in the rule's limits.
	sharedMeters []int
	// limit is the request's override, nil for none, and key is its key. Of the rule's limits, only those in kept count
	// beside it.
	limit *rules.Limit
	key   quota.Key
	kept  []int
}

// claim has one key of one rule, with the costs of all its descriptors together. Its limits admit
// all or none.
type claim struct {
	rule     *rules.Rule
	quota    bool         // a quota rule
	meter    bool         // its one limit is a meter: see meters.go
	group    groupNumber  // 0 for a meter, which groups can share
	isCheck  bool         // the request is enforce.CheckOnly
	cost     quota.Tokens // a token for each hit, see Limit.Cost
	stated   statement
	first, n int // its questions
	// early is the reason if it is denied without asking the store: ZeroLimit, BurstExceeded, UnknownRegion, or
	// GlobalExhausted for a probe that must wait for earlyRetry (denied_probes.go). earlyBy is the limit that denies.
	early      enforce.Reason
	earlyBy    *rules.Limit
	earlyRetry time.Duration
}

// statement says what a descriptor of Envoy's protocol has as its hits. A claim has the highest of its descriptors.
type statement uint8

const (
	statesNothing statement = iota // also on any other protocol
	statesProbe
	statesRefund
	statesCost
)

func statementOf(r *enforce.Request, d *enforce.Descriptor) statement {
	switch {
	case !r.FromEnvoy:
	case d.Refund:
		return statesRefund
	case r.Mode != enforce.CheckAndConsume:
	case d.Hits != nil && *d.Hits == 0:
		return statesProbe
	case d.Hits != nil, r.Hits > 0:
		return statesCost
	}
	return statesNothing
}

// question is what is asked of one limit. A stage that has to ask something else makes a new question.
type question struct {
	limit    *rules.Limit
	budget   bool // the coordinators count the limit: see budgets.go
	onDenial onDenial
	// deniedCost is the cost that the key was denied before this probe: see denied_probes.go.
	deniedCost quota.Tokens
	// offset is the part of a refund that is left out of ask: see denied_refunds.go.
	offset quota.Tokens
	// purpose and treatment are set only for a budget: see purpose.go.
	purpose   usage.Purpose
	treatment usage.Treatment
	hold      holdPart     // zero unless it settles a hold: see holds.go
	window    rules.Window // the fixed window, if the limit has one; left is the rest of its time
	left      quota.Micros
	ask       bucket.Ask
	copies    cache.Handle // of its bucket, when the request was planned
}

// owing returns the question for a bucket that may owe what is already spent, or for a probe, which must see a debt.
func (q question) owing(spent bool) question {
	q.ask.Settle, q.ask.Debt = q.ask.Settle || spent, q.limit.SpentDebt()
	if q.onDenial == isSpent {
		q.ask.Debt = q.limit.LateDebt()
	}
	return q
}

// need returns the headroom that a budget requires.
func (q *question) need() quota.Tokens { return max(need(&q.ask), q.deniedCost) }

// maxWait is the longest time that the limit can ask a client to wait: until the end of its fixed
// window, or the time that it needs.
func (q *question) maxWait() time.Duration {
	if q.window.IsZero() {
		return maxWait(q.limit)
	}
	return q.left.Duration()
}
