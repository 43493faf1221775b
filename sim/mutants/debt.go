package mutants

// debtMutants break refunds, settlements and debts.
var debtMutants = []Mutant{
	{
		Name:   "refund-sent-again",
		Breaks: "A refund without an answer is sent again, and may count twice.",
		Edits: []Edit{{
			File: "regional/core/decider/ask.go",
			Old:  "		res, err := t.send(ctx, &t.last)\n",
			New:  "		res, err := t.send(ctx, &t.last)\n		if err != nil && len(t.last.asks) > 0 && t.last.asks[0].Cost < 0 {\n			res, err = t.send(ctx, &step{items: t.last.items, asks: t.last.asks, budgets: t.last.budgets})\n		}\n",
		}},
	}, {
		Name:   "refund-above-the-burst",
		Breaks: "A refund raises a bucket above its burst, and the bucket keeps these tokens.",
		Edits: []Edit{{
			File: "regional/bucket/cost.go",
			Old:  "full := room(b.Capacity.Burst, b.Held)",
			New:  "full := room(quota.MaxTokens, b.Held)",
		}, {
			File: "regional/bucket/balance.go",
			Old:  "		b.Level, b.Unspent = rec.refill(b.Capacity, rec.Level, rec.At, at)\n",
			New:  "		b.Level, b.Unspent = rec.refill(b.Capacity, rec.Level, rec.At, at)\n		b.Level = max(b.Level, rec.Level)\n",
		}},
	}, {
		Name:   "refund-frees-too-much",
		Breaks: "A refund of a part of the latest admission frees all its slots in a sliding log.",
		Edits: []Edit{{
			File: "regional/bucket/sliding.go",
			Old:  "			l[n-1].Cost -= cost\n			break\n",
			New:  "			return l[:n-1]\n",
		}},
	}, {
		Name:   "debt-without-end",
		Breaks: "A request that is admitted above zero may leave any debt, whatever max_debt is.",
		Edits: []Edit{{
			File: "regional/bucket/cost.go",
			Old:  "max(cost-a.Debt, 1)",
			New:  "1",
		}},
	}, {
		Name:   "advance-without-end",
		Breaks: "With on_cold_start: admit, a region may owe any amount before its first lease.",
		Edits: []Edit{{
			File: "regional/core/decider/overdraft.go",
			Old:  "max(it.limit.Burst-it.v.Capacity.Burst, it.ask.Debt)",
			New:  "quota.MaxTokens",
		}},
	}, {
		Name:   "debt-on-a-debt",
		Breaks: "A bucket in debt continues to admit requests, down to max_debt.",
		Edits: []Edit{{
			File: "regional/bucket/cost.go",
			Old:  "max(cost-a.Debt, 1)",
			New:  "cost - a.Debt",
		}},
	}, {
		Name:   "debt-ends-with-the-lease",
		Breaks: "A region loses the debt of its lease when it returns to its standing share.",
		Edits: []Edit{{
			File: "regional/bucket/balance.go",
			Old:  "	level, from := rec.Level, rec.At\n",
			New:  "	level, from := max(0, rec.Level), rec.At\n",
		}},
	}, {
		Name:   "debt-ends-with-an-assignment",
		Breaks: "A region loses its debt when it applies a lease.",
		Edits: []Edit{{
			File: "regional/bucket/store.go",
			Old:  "deposit(b.Level, a.Credit,",
			New:  "deposit(max(0, b.Level), a.Credit,",
		}},
	}, {
		Name:   "settlement-without-debt",
		Breaks: "A settlement charges only the tokens in the bucket, though the rest may become a debt.",
		Edits: []Edit{{
			File: "regional/bucket/cost.go",
			Old:  "min(b.Level, -a.Debt))",
			New:  "min(b.Level, 0))",
		}},
	}, {
		Name:   "settlement-without-floor",
		Breaks: "A settlement charges everything, whatever max_debt is.",
		Edits: []Edit{{
			File: "regional/bucket/cost.go",
			Old:  "min(b.Level, -a.Debt))",
			New:  "min(b.Level, Debt))",
		}},
	}, {
		Name:   "uncharged-and-untold",
		Breaks: "A settlement reports tokens as charged that it could not charge.",
		Edits: []Edit{{
			File: "regional/core/decider/answer.go",
			Old:  "		s.Uncharged = max(s.Uncharged, c.items[i].v.Uncharged)\n",
			New:  "		s.Uncharged = max(s.Uncharged, 0*c.items[i].v.Uncharged)\n",
		}},
	},
}
