package activity

import (
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/quorate/quorate/coordinator/core/planner"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

const (
	// maxKeys bounds the keys, and keptKeys is how many a Log keeps by each Order.
	maxKeys, keptKeys = 512, 64
	maxRules          = 512
	maxFinds          = 8
	// wantedFor is how long a key or a text counts as wanted after somebody has asked for it.
	wantedFor = 15 * quota.Second
)

// Log is the memory of one leader. It is safe for concurrent use.
type Log struct {
	mu      sync.Mutex
	set     *rules.Set           // as of the last Tick
	keys    map[quota.Key]*entry // by nameOf
	regions map[string]*region
	rules   map[string]ruleCounts // requests, by the id of the rule
	ranking ruleRanking
	denied  map[string]*ruleDenials // by the id of the rule
	finds   map[string]recentSearch
	bars    [3]float64   // by Order: what a new key must exceed
	missed  quota.Micros // when a request came last that was not counted; at first, when the counts begin
	busiest *entry       // shown if nobody chooses a key
	// busiestRule is shown if there is no such key.
	busiestRule string
	newcomers   []*entry  // since the last Tick
	erasures    []erasure // the oldest first
	// After denialsSince, no denial of an unknown rule was lost. After evictedRules, no rule has denied that has given
	// way in denied.
	denialsSince, evictedRules quota.Micros
	// spentTogether reads the global bucket of a local-first key. It may be nil.
	spentTogether func(now quota.Micros, k quota.Key, limit quota.Capacity) quota.Tokens
}

// New returns an empty Log.
func New() *Log {
	return &Log{
		keys: map[quota.Key]*entry{}, regions: map[string]*region{}, denied: map[string]*ruleDenials{},
		rules: map[string]ruleCounts{}, finds: map[string]recentSearch{}, missed: -earlier * quota.Second,
		ranking: newRuleRanking(),
	}
}

// entry is one key.
type entry struct {
	key        quota.Key // of the newest fixed window, and as it is since the last reset
	since      quota.Micros
	whole      quota.Micros // all requests since then are counted
	wanted     quota.Micros // somebody looks at it until then
	places     []*place     // by region
	scores     [3]float64   // by Order
	facts                   // as of the last Tick
	admissions admissions
	// isKnown says that a request, a record or a limit of its own has the key. Until then only a question has named it,
	// and no answer shows it: it may be a typo, or contain a secret.
	isKnown bool
}

// place is what is known of a key in one region.
type place struct {
	region       string
	counts       *counts // nil before the first report
	level, burst quota.Tokens
	at           quota.Micros // of level
	key          quota.Key    // of level: each fixed window has its own
	reported     quota.Micros // when demand or a booking came last, 0 for never
	part, own    float64      // what the region may admit now, and its standing share, in tokens a second
	// Of a budget: the region's allowance.
	allowance quota.Tokens
}

// region is one region as a whole.
type region struct {
	planner.Contact
	counts    *counts // requests
	joined    bool    // an agent has been connected at some time
	reported  bool    // in this term, at last at heard
	heard     quota.Micros
	awaySince quota.Micros // 0 if it is connected
	away      [Span]bool
	newest    int64 // second in away
	agents    map[string]agent
	booked    [usage.Shards]uint64 // the last batch of each line that was counted
	// shadowDomains are those of its last report.
	shadowDomains []string
}

// agent is what an agent said of itself.
type agent struct {
	version string
	answer  quota.Micros
	// started is when the agent began to run, as its fastest messages show. heard is when the last one came, and age how
	// long the agent had run then.
	started, heard, age quota.Micros
}

// sent returns when a message was sent that arrives now. Messages can be late: after an outage, those from before
// it arrive. Otherwise their usage would count twice in one second. The clocks of agents may run 1 % fast.
func (r *region) sent(now quota.Micros, name string, age quota.Micros) quota.Micros {
	a, known := r.agents[name]
	if started := now - age; !known || age < a.age/2 { // it is another process with the same name
		a.started = started
	} else {
		a.started = min(started, a.started+(now-a.heard)/100)
	}
	a.heard, a.age = now, age
	r.agents[name] = a
	return a.started + age
}

// nameOf returns the key without its fixed window and without a reset, so that the list has one line for all of them.
func nameOf(k quota.Key) quota.Key {
	if strings.IndexByte(string(k), '#') < 0 {
		return k
	}
	if rules.ResetOf(k) > 0 {
		k = rules.Renamed(k, 0)
	}
	if !rules.WindowOf(k).IsZero() {
		k = k[:strings.LastIndexByte(string(k), '#')]
	}
	return k
}

// restart forgets the figures of a key: what was spent has been forgiven, and it is counted under a new key.
func (e *entry) restart(now quota.Micros, k quota.Key) {
	*e = entry{key: k, since: now, whole: e.whole, wanted: e.wanted, facts: e.facts, isKnown: e.isKnown}
}

func (e *entry) place(region string) *place {
	for _, p := range e.places {
		if p.region == region {
			return p
		}
	}
	p := &place{region: region}
	e.places = append(e.places, p)
	return p
}

// keepPlaces drops the places in other regions.
func (e *entry) keepPlaces(regions []string) {
	e.places = slices.DeleteFunc(e.places, func(p *place) bool { return !slices.Contains(regions, p.region) })
}

func (l *Log) region(now quota.Micros, name string) *region {
	r := l.regions[name]
	if r == nil {
		r = &region{counts: newCounts(now), heard: now, newest: secondOf(now), agents: map[string]agent{}}
		l.regions[name] = r
	}
	return r
}

// sender is where a report comes from.
type sender struct {
	region string
	// isShadow says that shadow mode has admitted the requests that the report counts as denied.
	isShadow bool
	// shadowDomains are those for which isShadow holds in any case.
	shadowDomains []string
	// enforced are the requests that the agent has really denied, as its message lists them.
	enforced []quota.Denial
}

// isKeyInShadow reports whether the switch of a key's domain is on.
func (s sender) isKeyInShadow(k quota.Key) bool {
	return slices.ContainsFunc(s.shadowDomains, func(domain string) bool { return isInDomain(k, domain) })
}

// isRuleInShadow reports whether the switch of a rule's domain is on. It is false for the rule of blocks.
func (s sender) isRuleInShadow(id string) bool {
	return slices.ContainsFunc(s.shadowDomains, func(domain string) bool { return rules.IsInDomain(id, domain) })
}

// Report takes the usage and the activity in a message that arrives now.
func (l *Log) Report(now quota.Micros, req quota.SyncRequest) {
	l.mu.Lock()
	defer l.mu.Unlock()
	r := l.region(now, req.Region)
	sent := r.sent(now, req.Agent, quota.MicrosOf(req.Age))
	r.heard, r.reported = now, true
	r.shadowDomains = req.ShadowDomains
	from := sender{region: req.Region, isShadow: req.ShadowMode, shadowDomains: req.ShadowDomains}
	for i := range req.Usage {
		l.usage(sent, quota.MicrosOf(req.Usage[i].Window), from, &req.Usage[i])
	}
	if req.Activity != nil {
		from.enforced = req.Activity.Latest
		l.activity(sent, from, req.Agent, req.Activity)
		l.denials(sent, quota.MicrosOf(req.Activity.Window), from, req.Activity.Denials)
		l.latest(sent, req.Region, req.Activity.Latest)
		l.heavyHitters(sent, from, req.Activity.HeavyHitters)
		l.countBlocked(sent, req.Region, req.Activity.Latest)
	}
}

// usage is count for demand and bookings, which have all requests for their keys.
func (l *Log) usage(now, window quota.Micros, from sender, u *quota.Usage) *entry {
	e := l.count(now, window, from, u)
	if e != nil {
		p := e.place(from.region)
		p.noteLevel(now, u)
		p.reported = now
		e.admissions.add(u)
	}
	return e
}

func (p *place) noteLevel(now quota.Micros, u *quota.Usage) {
	p.key = u.Key
	p.level = u.Level
	p.burst = u.Burst
	p.at = now
}

// count adds a report, and returns the entry of its key. That is nil if the report is not kept.
func (l *Log) count(now, window quota.Micros, from sender, u *quota.Usage) *entry {
	k := nameOf(u.Key)
	e := l.keys[k]
	if e == nil {
		var wanted quota.Micros
		scores := estimate(u, window)
		switch {
		case l.admits(now, scores):
		case len(l.keys) < 2*maxKeys && l.isSought(u.Key):
			wanted = now + wantedFor
		default:
			if u.Admitted+u.Denied > 0 {
				l.missed = max(l.missed, now)
			}
			return nil
		}
		e = &entry{key: u.Key, since: now, whole: l.missed, wanted: wanted, scores: scores}
		l.keys[k] = e
		if wanted == 0 {
			l.newcomers = append(l.newcomers, e)
		}
	}
	if u.Key != e.key && rules.WindowOf(u.Key) == rules.WindowOf(e.key) {
		if rules.ResetOf(u.Key) < rules.ResetOf(e.key) {
			return nil // it was forgiven meanwhile
		}
		e.restart(now, u.Key)
	}
	e.key = u.Key
	e.isKnown = true
	p := e.place(from.region)
	if p.counts == nil {
		p.counts = newCounts(now)
	}
	if u.Denied > 0 && !from.isShadow {
		from.isShadow = from.isKeyInShadow(u.Key) || l.isOverage(e, from.enforced)
	}
	p.counts.addFrom(from, now, window, tokens(u.Admitted-u.Undecided), tokens(u.Denied))
	return e
}

// isSought reports whether somebody looks for a text in the key.
func (l *Log) isSought(k quota.Key) bool {
	isInKey := func(part string) bool { return strings.Contains(string(k), part) }
	for _, search := range l.finds {
		if slices.ContainsFunc(search.parts, isInKey) {
			return true
		}
	}
	return false
}

func (l *Log) activity(now quota.Micros, from sender, name string, a *quota.Activity) {
	r := l.regions[from.region]
	self := r.agents[name]
	self.version = a.Version
	self.answer = quota.MicrosOf(a.Answer)
	r.agents[name] = self
	window := quota.MicrosOf(a.Window)
	for _, one := range a.Rules {
		r.counts.add(now, window, float64(one.Admitted), float64(one.Denied))
		l.ranking.add(one)
		l.countRule(now, window, from, one)
	}
}

func tokens(t quota.Tokens) float64 { return float64(t) / float64(quota.Token) }

// names returns the names of the regions, sorted.
func (l *Log) names() []string { return slices.Sorted(maps.Keys(l.regions)) }
