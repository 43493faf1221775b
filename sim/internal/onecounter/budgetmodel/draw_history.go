package budgetmodel

// history draws the steps of one customer. A third are new, and send nothing before the questions. Another third are
// quiet, and send requests in only one round. Traffic repairs a key, so these two kinds find the most.
func (d *drawing) history(c Customer, r Rule) {
	length := oneOf(d, historyRounds, 1+d.random.IntN(historyRounds))
	onlyRound := d.random.IntN(length)
	sendsIn := oneOf(d,
		func(int) bool { return false },
		func(round int) bool { return round == onlyRound },
		func(int) bool { return d.oneIn(2) })

	var sequels [][]Step
	for round := range length {
		var steps []Step
		switch {
		case sendsIn(round):
			steps = d.requests(r)
		case len(sequels) > 0 && d.oneIn(2):
			steps, sequels = sequels[0], sequels[1:]
		case d.oneIn(4):
			continue
		default:
			steps = []Step{d.change(r)}
		}
		d.add(c, round, steps...)
		sequels = append(sequels, d.sequelsOf(steps[len(steps)-1])...)
	}
	d.questions(c, length)
}

func (d *drawing) requests(r Rule) []Step {
	region := d.random.IntN(mostRegions)
	if r.Plans && d.oneIn(3) {
		return []Step{{Op: SwitchPlan, Region: region}}
	}
	use := []Step{{Op: Use, N: oneOf[int64](d, 0, 30, 50, 97, 100), Region: region}}
	reserve := []Step{{Op: Reserve, N: oneOf[int64](d, 50, 100), Region: region}}
	call := []Step{{Op: Reserve, N: 60, Region: region}, {Op: Settle, N: oneOf[int64](d, 0, 30, 200)}}
	return oneOf(d, use, use, use, reserve, reserve, call, []Step{{Op: Exceed, Region: region}})
}

func (d *drawing) change(r Rule) Step {
	if r.Algorithm != Prepaid && d.oneIn(10) {
		temporary := Step{Op: SetTemporary, N: d.limit()}
		return oneOf(d, temporary, temporary, temporary, Step{Op: LetExpire, N: d.limit()}, Step{Op: Reset})
	}
	choices := []Step{
		{Op: TopUp, N: d.size()}, {Op: TopUp, N: d.size()}, {Op: TopUp, N: -d.size()}, {Op: ImportBalance, N: d.size()},
		{Op: RemoveRecord}, {Op: oneOf(d, Erase, Erase, Block)},
	}
	if r.Algorithm != Prepaid {
		choices = append(choices, Step{Op: SetLimit, N: d.limit()}, Step{Op: ImportLimit, N: d.limit()},
			Step{Op: ClearLimit}, Step{Op: ImportUsed, N: oneOf[int64](d, 50, 99, 100)})
	}
	if r.Algorithm == FixedWindow {
		choices = append(choices, Step{Op: Renew, N: oneOf(d, 0, d.size())},
			oneOf(d, Step{Op: EndPeriod}, Step{Op: MoveAnchor, N: 2 + d.random.Int64N(19)}))
	}
	return oneOf(d, choices...)
}

// sequelsOf draws what may follow a step in later rounds.
func (d *drawing) sequelsOf(s Step) [][]Step {
	switch s.Op {
	case Reserve:
		settlement := []Step{{Op: Settle, N: oneOf[int64](d, 0, 30, 100, 200)}}
		refundAndMore := []Step{{Op: Settle, N: oneOf[int64](d, 0, 30)}, {Op: Exceed, Region: s.Region}}
		reversal := []Step{{Op: TopUp, N: -d.size()}}
		return oneOf(d, [][]Step{settlement}, [][]Step{settlement}, [][]Step{refundAndMore},
			[][]Step{reversal, refundAndMore})
	case SetTemporary:
		return oneOf(d, nil, [][]Step{{{Op: EndTemporary}}})
	case Block:
		return [][]Step{{{Op: Unblock}}}
	default:
		return nil
	}
}

// questions ends a history: the customer may be greedy, and then asks patiently for all that is left. After the longest
// histories, the greedy requests fall into the round without a quorum.
func (d *drawing) questions(c Customer, round int) {
	region := d.random.IntN(mostRegions)
	if !d.oneIn(5) {
		first := oneOf(d, Step{Op: Grab, N: 1}, Step{Op: Grab, N: 2}, Step{Op: Grab, N: 4}, Step{Op: FirstHits})
		d.add(c, round, first)
		round++
	}
	if round == historyRounds {
		round++
	}
	d.add(c, round, Step{Op: Use, N: 100, Region: region}, Step{Op: Exceed, Region: region})
}
