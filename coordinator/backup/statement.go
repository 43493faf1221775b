package backup

import (
	"errors"
	"fmt"
	"net/url"
	"strconv"
	"strings"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// From cluster version 15 on, an account has these fields for its budget.Statement and its holds:
//
//	statement=FORGIVEN,TAKEN                if the running period has a statement
//	replaced=LIMIT,AT
//	tier=LIMIT,USED                         for each tier
//	newest=ID,SIZE,LIMIT,OVERAGE,NAME       OVERAGE is 0 or 1, and NAME is escaped as in the query of a URL
//	largest=ID,SIZE,LIMIT,OVERAGE,NAME
//	plan=USED,EARLY,LAST,ID,SIZE,…          from version 16 on, for each plan of the period
//	name=NAME                               from version 16 on, Period.LimitName, escaped like NAME
//	hold=FROM,UNTIL,TOKENS                  for each sum of holds
//	hold=FROM,UNTIL,TOKENS,REGION           the same from version 16 on, with REGION escaped like NAME
//	change=PREVIOUS,AT,COMMANDED            from version 17 on, the last change of the plan
//	outlasting=TOKENS,ID,SIZE,…             from version 17 on, for each plan that some costs have outlasted

var errField = errors.New("unknown or malformed field")

// appendStatement appends these fields, each with a space after it.
func (a *Account) appendStatement(text []byte) []byte {
	s := &a.Statement
	if a.Running.HasStatement {
		text = fmt.Appendf(text, "statement=%d,%d ", s.Forgiven, s.Taken)
	}
	if s.ReplacedAt != 0 {
		text = fmt.Appendf(text, "replaced=%d,%d ", s.Replaced, s.ReplacedAt)
	}
	for _, t := range s.Tiers {
		text = fmt.Appendf(text, "tier=%d,%d ", t.Limit, t.Used)
	}
	text = appendPlan(text, "newest=", s.Newest)
	text = appendPlan(text, "largest=", s.Largest)
	for _, u := range s.Plans {
		text = appendPlan(text, fmt.Sprintf("plan=%d,%d,%d,", u.Used, u.Early, u.Last), u.Plan)
	}
	if c := s.Change; c != nil {
		text = fmt.Appendf(text, "change=%d,%d,%d ", c.Previous, c.At, c.CommandedAt)
	}
	for _, o := range s.Outlasting {
		text = appendPlan(text, fmt.Sprintf("outlasting=%d,", o.Tokens), o.Plan)
	}
	if name := a.Running.LimitName; name != "" {
		text = fmt.Appendf(text, "name=%s ", url.QueryEscape(name))
	}
	for _, h := range a.Holds {
		text = appendHold(text, h)
	}
	return text
}

func appendHold(text []byte, h budget.Hold) []byte {
	text = fmt.Appendf(text, "hold=%d,%d,%d", h.From, h.Until, h.Tokens)
	if h.Region != "" {
		text = append(text, ","+url.QueryEscape(h.Region)...)
	}
	return append(text, ' ')
}

func appendPlan(text []byte, prefix string, p *budget.Plan) []byte {
	if p == nil {
		return text
	}
	overage := 0
	if p.ServesOverage {
		overage = 1
	}
	return fmt.Appendf(text, "%s%d,%d,%d,%d,%s ", prefix, p.ID, p.Size, p.Limit, overage, url.QueryEscape(p.Name))
}

func (a *Account) readStatementField(name, values string) (err error) {
	s := &a.Statement
	fields := strings.Split(values, ",")
	switch name {
	case "statement":
		a.Running.HasStatement = true
		return readNumbers(fields, (*int64)(&s.Forgiven), (*int64)(&s.Taken))
	case "replaced":
		return readNumbers(fields, (*int64)(&s.Replaced), (*int64)(&s.ReplacedAt))
	case "tier":
		var t budget.Tier
		err = readNumbers(fields, (*int64)(&t.Limit), (*int64)(&t.Used))
		s.Tiers = append(s.Tiers, t)
	case "newest":
		s.Newest, err = readPlan(fields)
	case "largest":
		s.Largest, err = readPlan(fields)
	case "plan":
		var u budget.PlanUse
		u.Plan, err = readNumbersAndPlan(fields, (*int64)(&u.Used), (*int64)(&u.Early), (*int64)(&u.Last))
		s.Plans = append(s.Plans, u)
	case "change":
		s.Change, err = readPlanChange(fields)
	case "outlasting":
		var o budget.Outlasting
		o.Plan, err = readNumbersAndPlan(fields, (*int64)(&o.Tokens))
		s.Outlasting = append(s.Outlasting, o)
	case "name":
		a.Running.LimitName, err = url.QueryUnescape(values)
	case "hold":
		var h budget.Hold
		h, err = readHold(fields)
		a.Holds = append(a.Holds, h)
	default:
		return errField
	}
	return err
}

func readHold(fields []string) (h budget.Hold, err error) {
	const numbers = 3
	var regionErr error
	if len(fields) == numbers+1 {
		h.Region, regionErr = url.QueryUnescape(fields[numbers])
		fields = fields[:numbers]
	}
	err = readNumbers(fields, (*int64)(&h.From), (*int64)(&h.Until), (*int64)(&h.Tokens))
	return h, errors.Join(err, regionErr)
}

func readPlanChange(fields []string) (*budget.PlanChange, error) {
	var c budget.PlanChange
	var previous int64
	err := readNumbers(fields, &previous, (*int64)(&c.At), (*int64)(&c.CommandedAt))
	c.Previous = rules.PlanID(previous)
	return &c, err
}

// readNumbersAndPlan reads some numbers, and returns the plan that follows them.
func readNumbersAndPlan(fields []string, into ...*int64) (*budget.Plan, error) {
	if len(fields) <= len(into) {
		return nil, errField
	}
	numbersErr := readNumbers(fields[:len(into)], into...)
	plan, err := readPlan(fields[len(into):])
	return plan, errors.Join(numbersErr, err)
}

func readPlan(fields []string) (*budget.Plan, error) {
	var id, size, limit, overage int64
	last := len(fields) - 1
	numbersErr := readNumbers(fields[:last], &id, &size, &limit, &overage)
	name, nameErr := url.QueryUnescape(fields[last])
	plan := &budget.Plan{
		ID: rules.PlanID(id), Name: name, Size: quota.Tokens(size), Limit: quota.Tokens(limit), ServesOverage: overage != 0,
	}
	return plan, errors.Join(numbersErr, nameErr)
}

func readNumbers(fields []string, into ...*int64) (err error) {
	if len(fields) != len(into) {
		return errField
	}
	for i := 0; i < len(fields) && err == nil; i++ {
		*into[i], err = strconv.ParseInt(fields[i], 10, 64)
	}
	return err
}

// statementBytes returns about how large the fields are.
func (a *Account) statementBytes() int {
	const perField = 60
	n := perField * (len(a.Statement.Tiers) + len(a.Holds))
	for _, p := range []*budget.Plan{a.Statement.Newest, a.Statement.Largest} {
		if p != nil {
			n += perField + len(p.Name)
		}
	}
	for _, u := range a.Statement.Plans {
		n += 2*perField + len(u.Plan.Name)
	}
	if a.Statement.Change != nil {
		n += perField
	}
	for _, o := range a.Statement.Outlasting {
		n += 2*perField + len(o.Plan.Name)
	}
	return n
}
