package traffic

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/quorate/quorate/sim/traffic/accesslog"
)

// Gateways count "by user, or else by address". Options.Map says so as /v1/check does:
//
//	user=remote_user,else:anonymous="true",remote_address
//
// A line without a user then gets the constants after fallbackMark, and only such a line gets the descriptors that have
// the fallback's keys in the place of the user.
const fallbackMark = ",else:"

// fallback gives constants to the lines that lack some fields.
type fallback struct {
	lacking   []int          // numbers of fields
	constants map[int]string // by the number of the field
}

// apply adds the constants to the values of a line that needs the fallback.
func (f fallback) apply(values []string) {
	if slices.ContainsFunc(f.lacking, func(field int) bool { return values[field] != "" }) {
		return
	}
	for field, constant := range f.constants {
		values[field] = cmp.Or(values[field], constant)
	}
}

// applyFallbacks adds the constants that a request needs. A CORS preflight gets none and is not anonymous, as in
// /v1/check: a browser sends no credentials with it, even for a user who is logged in.
func (s *shapes) applyFallbacks(r accesslog.Request) {
	if !r.IsPreflight {
		for _, f := range s.fallbacks {
			f.apply(r.Values)
		}
		return
	}
	s.preflights++
	if s.allAnonymous >= 0 {
		r.Values[s.allAnonymous] = ""
	}
}

func (s *shapes) hasFallback() bool { return len(s.fallbacks) > 0 || s.allAnonymous >= 0 }

// addFallbacks reads the chain of fallbacks of a key, each like anonymous="true",remote_address. It adds the fields
// that they name to from.
func (s *shapes) addFallbacks(key string, chain, keys []string, from map[string]string) error {
	lacking := []int{slices.Index(keys, key)}
	for _, text := range chain {
		f := fallback{lacking: slices.Clone(lacking), constants: map[int]string{}}
		var own []int
		for _, pair := range splitOutsideQuotes(text, ",") {
			name, field, _ := strings.Cut(pair, "=")
			i := slices.Index(keys, name)
			if i < 0 {
				return s.unknownKey(name, keys)
			}
			own = append(own, i)
			if _, err := accesslog.FieldFor(name, field); err != nil {
				return fmt.Errorf("%w: %w", ErrMap, err)
			}
			if strings.HasPrefix(field, `"`) {
				f.constants[i] = field[1 : len(field)-1]
			} else if field != "" {
				from[name] = field
			}
		}
		if !s.sendInstead(own, f.lacking) && len(f.constants) == 0 {
			return fmt.Errorf("%w: no rule of the domain %s has %s in the place of %s", ErrMap, s.domain, text, key)
		}
		s.fallbacks = append(s.fallbacks, f)
		lacking = append(lacking, own[len(own)-1]) // as in /v1/check, a further fallback is that of the last key
	}
	return nil
}

// sendInstead marks the shapes that have the fields of a fallback in the place of the first lacking one, and reports
// whether there are any. For user or else address, that is "plan, address" beside "plan, user". But "path, address" is
// a limit of its own, and also counts requests with a user.
func (s *shapes) sendInstead(own, lacking []int) (found bool) {
	for _, one := range s.all {
		if !includes(one.fields, own) || slices.Contains(one.fields, lacking[0]) {
			continue
		}
		rest := slices.DeleteFunc(slices.Clone(one.fields), func(field int) bool { return slices.Contains(own, field) })
		isTwin := func(o *shape) bool { return slices.Contains(o.fields, lacking[0]) && includes(o.fields, rest) }
		if slices.ContainsFunc(s.all, isTwin) {
			one.unless = append(one.unless, lacking...)
			found = true
		}
	}
	return found
}

func includes(all, some []int) bool {
	return !slices.ContainsFunc(some, func(x int) bool { return !slices.Contains(all, x) })
}

// splitOutsideQuotes is like strings.Split, but keeps constants in double quotes whole.
func splitOutsideQuotes(text, separator string) (all []string) {
	for part := range strings.SplitSeq(text, separator) {
		if last := len(all) - 1; last >= 0 && strings.Count(all[last], `"`)%2 == 1 {
			all[last] += separator + part
		} else {
			all = append(all, part)
		}
	}
	return all
}

// anonymousKey is the key that the gateway samples send for a client who is not logged in.
const anonymousKey = "anonymous"

// userKeys are the keys that can name a client who is logged in, the likeliest first.
var userKeys = []string{"user", "user_id", "username", "remote_user", "api_key"}

// assumedFallback is the fallback of the gateway samples: a request without a user is anonymous.
type assumedFallback struct {
	userKey, value  string
	user, anonymous int // numbers of fields
	// isInUse is set if the log names some user. Otherwise its format may just lack the field, and all requests would
	// count as anonymous. searched is how many requests were searched for one, if not all.
	isInUse  bool
	searched int
}

// userCount is how many requests of a region have a user, and how many count as anonymous.
type userCount struct{ named, anonymous int }

// add counts a request.
func (c *userCount) add(a *assumedFallback, r accesslog.Request) {
	switch {
	case a == nil || !a.isInUse:
	case r.Values[a.user] != "":
		c.named++
	case !r.IsPreflight:
		c.anonymous++
	}
}

// fewUsers is the share of requests with a user below which a log may lack the field. Even then some lines have one,
// because nginx logs any name that a client sends for basic authentication.
const fewUsers = 0.05

// isDoubtful reports whether so few requests have a user that the others may not be anonymous.
func (c *userCount) isDoubtful() bool {
	return c.anonymous > c.named && (c.named <= 1 || share(c.named, c.named+c.anonymous) < fewUsers)
}

// userWarnings returns a warning for each region in whose logs almost no request has a user.
func (t *totals) userWarnings() (all []string) {
	for region, c := range t.users {
		if !c.isDoubtful() {
			continue
		}
		where := ""
		if len(t.regions) > 1 {
			where = " in " + t.regions[region]
		}
		a := t.shapes.anonymous
		all = append(all, fmt.Sprintf("%s of %s requests%s have no %s, and were replayed as anonymous. "+
			"If the log lacks that field, it is unknown which are anonymous. Name the field with %s.",
			number(c.anonymous), number(c.named+c.anonymous), where, a.userKey, a.flag()))
	}
	return all
}

// findAnonymous returns the fallback that rules like those of the samples imply, or nil. from has the mapped keys.
func (s *shapes) findAnonymous(keys []string, values map[string][]string, from map[string]string) *assumedFallback {
	i := slices.IndexFunc(userKeys, func(key string) bool { return slices.Contains(keys, key) })
	anonymous := slices.Index(keys, anonymousKey)
	setsAnonymous := func(f fallback) bool { return f.constants[anonymous] != "" }
	if i < 0 || anonymous < 0 || from[anonymousKey] != "" || slices.ContainsFunc(s.fallbacks, setsAnonymous) {
		return nil
	}
	a := &assumedFallback{userKey: userKeys[i], value: "true", user: slices.Index(keys, userKeys[i]), anonymous: anonymous}
	if all := values[anonymousKey]; len(all) == 1 && all[0] != "" && !strings.Contains(all[0], "*") {
		a.value = all[0]
	}
	return a
}

// assumeAnonymous puts the assumed fallback to use.
func (s *shapes) assumeAnonymous() {
	a := s.anonymous
	a.isInUse = true
	s.fallbacks = append(s.fallbacks, fallback{lacking: []int{a.user}, constants: map[int]string{a.anonymous: a.value}})
}

// flag returns the fallback as --map would say it.
func (a *assumedFallback) flag() string {
	return fmt.Sprintf(`--map '%s=FIELD%s%s="%s"'`, a.userKey, fallbackMark, anonymousKey, a.value)
}

// assumption is for the report if the fallback is in use.
func (a *assumedFallback) assumption() string {
	return fmt.Sprintf("A request without %s has %s=%s, as in the gateway samples.", a.userKey, anonymousKey, a.value)
}

// warning is for the report if it is not.
func (a *assumedFallback) warning() string {
	what := "No request has"
	if a.searched > 0 {
		what = "None of the first " + number(a.searched) + " requests has"
	}
	return fmt.Sprintf("%s %s, so it is unknown which are anonymous, and the rules for those were not replayed. "+
		`Name the field with %s, or count all as anonymous with --map '%s="%s"'.`, what, a.userKey, a.flag(), anonymousKey,
		a.value)
}

// maxReadAhead is how many requests are searched for a user if the logs can be read only once.
const maxReadAhead = 100_000

// decideAnonymous puts the assumed fallback to use if the logs name some user. logs must be at their start.
func (s *shapes) decideAnonymous(ctx context.Context, o *Options, logs *merged) error {
	a := s.anonymous
	if a == nil {
		return nil
	}
	next := logs.readAhead
	if logs.size > 0 {
		again, err := merge(o, s)
		if err != nil {
			return err
		}
		defer again.close()
		next = again.Next
	}
	for n := 0; logs.size > 0 || n < maxReadAhead; n++ {
		r, _, err := next()
		switch {
		case ctx.Err() != nil:
			return ErrEnded
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return err
		case r.Values[a.user] != "":
			s.assumeAnonymous()
			return nil
		}
	}
	a.searched = maxReadAhead
	return nil
}
