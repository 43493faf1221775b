package edits

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/quorate/quorate/sim/internal/onecounter/ratemodel"
)

// verb is the command of a step. Those of operators are named after quoratectl's.
type verb string

const (
	// start ends the set-up: the rules, regions and agents before it are the cluster's first.
	start     verb = "start"
	setAgents verb = "agents"
	sleep     verb = "sleep"

	setRule    verb = "rules set"
	removeRule verb = "rules rm"
	rollBack   verb = "rules rollback"

	setTemporary    verb = "limits set"
	removeTemporary verb = "limits rm"
	resetKey        verb = "limits reset"
	resetRule       verb = "limits reset --rule" // of the rule that counts a key
	setCustom       verb = "customers set"
	removeCustom    verb = "customers rm"

	addRegion    verb = "regions add"
	drainRegion  verb = "regions drain"
	removeRegion verb = "regions rm"
	stepDown     verb = "cluster step-down"
	loseQuorum   verb = "lose quorum"

	// The customers' steps run in the background.
	spend   verb = "spend"
	greedy  verb = "greedy"
	patient verb = "patient"
	// greedyPair is greedy with two limits on each request: those of pairOf its key.
	greedyPair verb = "greedy pair"
)

// step is one command. Its verb's syntax says which fields it uses.
type step struct {
	verb   verb
	key    ratemodel.Key // or the selector of a rule
	limit  ratemodel.Limit
	region string
	number int64
	pause  time.Duration
}

// everywhere stands for all regions in a spend step.
const everywhere = "everywhere"

// argument is a kind of argument, by its placeholder in a usage message.
type argument string

const (
	domainArg  argument = "DOMAIN"
	tenantArg  argument = "tenant=TENANT"
	userArg    argument = "user=USER"
	limitArg   argument = "REQUESTS/UNIT[,KEY=VALUE...]"
	rateArg    argument = "REQUESTS/UNIT"
	regionArg  argument = "REGION"
	numberArg  argument = "NUMBER"
	percentArg argument = "PERCENT%"
	pauseArg   argument = "DURATION"
)

func keyAnd(more ...argument) []argument {
	return append([]argument{domainArg, tenantArg, userArg}, more...)
}

var syntax = map[verb][]argument{
	start: nil, setAgents: {numberArg}, sleep: {pauseArg},
	setRule: keyAnd(limitArg), removeRule: keyAnd(), rollBack: nil,
	setTemporary: keyAnd(rateArg), removeTemporary: keyAnd(), resetKey: keyAnd(), resetRule: keyAnd(),
	setCustom: keyAnd(rateArg), removeCustom: keyAnd(),
	addRegion: {regionArg, numberArg}, drainRegion: {regionArg}, removeRegion: {regionArg},
	stepDown: nil, loseQuorum: nil,
	spend: keyAnd(percentArg, regionArg), greedy: keyAnd(), patient: keyAnd(), greedyPair: keyAnd(),
}

func (s step) isTraffic() bool {
	return s.verb == spend || s.verb == greedy || s.verb == patient || s.verb == greedyPair
}

// pairOf returns two more users of a key's tenant. They are never patient, because the model knows no lost payments.
func pairOf(k ratemodel.Key) []ratemodel.Key {
	first, second := k, k
	first.User += "-a"
	second.User += "-b"
	return []ratemodel.Key{first, second}
}

func (s step) String() string {
	texts := map[argument]string{
		domainArg: s.key.Domain, tenantArg: "tenant=" + s.key.Tenant, userArg: "user=" + s.key.User,
		limitArg: formatLimit(s.limit), rateArg: formatRate(s.limit.Rate), regionArg: s.region,
		numberArg: fmt.Sprint(s.number), percentArg: fmt.Sprint(s.number, "%"), pauseArg: s.pause.String(),
	}
	words := []string{string(s.verb)}
	for _, arg := range syntax[s.verb] {
		words = append(words, texts[arg])
	}
	return strings.Join(words, " ")
}

// Series is the commands of one test case. Every subsequence of a series can be played, too.
type Series []step

// String returns one command per line, as Parse reads them.
func (s Series) String() string {
	var text strings.Builder
	for _, step := range s {
		fmt.Fprintln(&text, step)
	}
	return text.String()
}

// Parse reads a series. A # starts a comment.
func Parse(text string) (Series, error) {
	var series Series
	for i, line := range strings.Split(text, "\n") {
		line, _, _ = strings.Cut(line, "#")
		words := strings.Fields(line)
		if len(words) == 0 {
			continue
		}
		s, err := parseStep(words)
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", i+1, err)
		}
		series = append(series, s)
	}
	return series, nil
}

func parseStep(words []string) (step, error) {
	for n := len(words); n > 0; n-- { // the longest verb wins
		s := step{verb: verb(strings.Join(words[:n], " "))}
		args, known := syntax[s.verb]
		if !known {
			continue
		}
		if len(words)-n != len(args) {
			return step{}, fmt.Errorf("%s takes the arguments %v", s.verb, args)
		}
		for i, word := range words[n:] {
			if err := s.set(args[i], word); err != nil {
				return step{}, fmt.Errorf("%q is not %s: %w", word, args[i], err)
			}
		}
		return s, nil
	}
	return step{}, fmt.Errorf("unknown command %q", strings.Join(words, " "))
}

func (s *step) set(arg argument, word string) (err error) {
	switch arg {
	case domainArg:
		s.key.Domain = word
	case tenantArg:
		_, err = fmt.Sscanf(word, "tenant=%s", &s.key.Tenant)
	case userArg:
		_, err = fmt.Sscanf(word, "user=%s", &s.key.User)
	case limitArg:
		s.limit, err = parseLimit(word)
	case rateArg:
		s.limit.Rate, err = parseRate(word)
	case regionArg:
		s.region = word
	case numberArg, percentArg:
		s.number, err = strconv.ParseInt(strings.TrimSuffix(word, "%"), 10, 64)
	case pauseArg:
		s.pause, err = time.ParseDuration(word)
	}
	return err
}
