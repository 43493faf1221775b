package ledger

// Room returns how many more accounts may be opened in all, and how many more a region may have beyond its shares.
// Full reports whether one of the two has run out.
func (l *Ledger) Room(region string) (inAll, ofRegion int) {
	t := &l.accounts
	return t.most - len(t.byKey), t.most/2 - t.beyond[region]
}
