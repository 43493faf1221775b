package invoicecheck

// planSource says how the books have learnt a customer's plan.
type planSource int

const (
	assumed planSource = iota
	imported
	requested
	// uncertain is for an account that may have been deleted or stranded since its plan was named.
	uncertain
)

// planState is what the auditor knows of a customer's plan.
type planState struct {
	source planSource
	// importedLimit is the limit of the imported plan. Requests from before importedAt do not replace it.
	importedLimit, importedAt int64
}

// MayHaveImportedPlan reports whether the customer's plan can be that of an import, as of the last step.
func (a *Auditor) MayHaveImportedPlan(name string) bool {
	return a.customers[name].plan.source != requested
}

// checkPlan follows the source of a customer's plan through a step. It checks that an import sets the plan unless a
// request has, and that no older request replaces it.
func (a *Auditor) checkPlan(c *customerState, s *Step) {
	p := &c.plan
	if s.After.Uncounted || p.source != assumed && c.last.IsIdle() {
		p.source = uncertain
	}
	hasRequests := len(s.Charges) > 0 || s.Denied > 0
	switch {
	case s.CommandedPlan != 0 && !s.After.Uncounted:
		p.source = requested
	case s.ImportedPlan == 0:
	case hasRequests: // the order within the step is unknown
		p.source = uncertain
		return
	case p.source == assumed, p.source == imported:
		*p = planState{source: imported, importedLimit: s.ImportedPlan, importedAt: s.Now}
	case p.source == uncertain:
		p.importedAt = s.Now
	case s.After.ByPlan && c.last.ByPlan && s.After.Running.Limit != c.last.Running.Limit:
		a.fail("Plan", c, "an import has replaced the plan of %v, which a request had named, by one of %v",
			tokens(c.last.Running.Limit), tokens(s.After.Running.Limit))
	}
	for _, x := range append([]Charge{s.DeniedRequest}, s.Charges...) {
		p.follow(x, s.After.Uncounted)
	}
	if p.source == imported && s.After.ByPlan && s.After.Running.Limit != p.importedLimit {
		a.fail("Plan", c, "the limit is %v, although no request is booked since the plan of %v was imported at %v",
			tokens(s.After.Running.Limit), tokens(p.importedLimit), Date(p.importedAt))
	}
}

// follow lets a booked entry name the plan. One without a request time does so only for a customer who has none.
func (p *planState) follow(x Charge, isUncounted bool) {
	isNewer := x.Latest != 0 && x.Latest >= p.importedAt
	if x.Plan != 0 && !isUncounted && (p.source == assumed || isNewer) {
		p.source = requested
	}
}
