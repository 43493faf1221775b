import { sum } from './dom.js'

const kept = 130

// History has one sample for each second. A leader knows the last two minutes, and a new leader knows nothing
// from before its term, so the page remembers what the one before has said.
export class History {
  samples = new Map()
  key = null; term = 0; offset = 0; newest = null; at = 0

  // take adds an answer of the leader that arrives now.
  take(state, now) {
    const limit = state.limit
    if (limit.id !== this.key) Object.assign(this, { samples: new Map(), key: limit.id, term: 0, newest: null })
    if (state.term !== this.term) {
      const passed = this.newest === null ? 0 : Math.max(1, Math.round((now - this.at) / 1000))
      this.offset = (this.newest ?? 0) + passed - state.second
      this.term = state.term
    }
    const first = state.second - (state.regions[0]?.admitted.length ?? 0) + 1
    for (let second = first; second <= state.second; second++) {
      const n = second + this.offset, own = this.samples.get(n)
      if (own && own.term !== state.term) continue
      this.samples.set(n, { term: state.term, events: own?.events ?? [], regions: this.regions(state, second - first, n, own) })
    }
    const before = this.newest
    this.newest = state.second + this.offset
    this.at = now
    for (const n of this.samples.keys()) if (n <= this.newest - kept) this.samples.delete(n)
    return before === null ? 0 : this.newest - before
  }

  // regions returns what each region did in one second.
  regions(state, i, n, own) {
    const before = this.samples.get(n - 1)
    return Object.fromEntries(state.regions.map(r => {
      const part = own?.regions[r.name]?.part ?? r.part, away = r.was_away[i] === 1
      let admitted = r.admitted[i] ?? 0, denied = r.denied[i] ?? 0
      // The region has not reported this second yet. If it is cut off, it may admit its whole part.
      const unheard = r.heard === null || r.was_away.length - 1 - i < r.heard - 1
      if (away && admitted === 0) admitted = part
      else if (unheard && admitted === 0) ({ admitted, denied } = before?.regions[r.name] ?? { admitted, denied })
      return [r.name, { part, away, admitted, denied }]
    }))
  }

  // turns returns the events of one second: a region is cut off, or is back.
  turns(n) {
    const now = this.samples.get(n), before = this.samples.get(n - 1)
    if (!before) return []
    return Object.entries(now.regions).filter(([name, r]) => before.regions[name] && before.regions[name].away !== r.away)
      .map(([name, r]) => name + (r.away ? ' partitioned' : ' recovered'))
  }

  // last returns the samples of the last seconds, each with averages over some seconds. most is what all regions
  // together can admit.
  last(seconds, smooth, names, most) {
    const all = []
    for (let n = this.newest - seconds; n <= this.newest; n++) {
      const now = this.samples.get(n)
      if (!now) {
        if (all.length) all.push({ ...all.at(-1), n, events: [] })      // nobody led
        continue
      }
      const recent = []
      for (let k = n - smooth + 1; k <= n; k++) if (this.samples.has(k)) recent.push(this.samples.get(k))
      // Nobody knows the time before the first leader. A limit by the minute counts nothing for it, so that less than a
      // minute does not look like too much.
      const mean = f => sum(recent.map(f)) / (smooth > 5 ? smooth : recent.length)
      const away = names.map(name => now.regions[name]?.away ?? false)
      let admitted = names.map(name => mean(s => s.regions[name]?.admitted ?? 0))
      // What a region admits that is cut off is a guess, and not more than the others leave.
      const over = sum(admitted) - most, guess = sum(admitted.filter((_, i) => away[i]))
      if (over > 0 && guess > 0) admitted = admitted.map((a, i) => away[i] ? a * Math.max(0, 1 - over / guess) : a)
      all.push({
        n, events: [...this.turns(n), ...now.events],
        away, admitted, parts: names.map(name => now.regions[name]?.part ?? 0),
        denied: mean(s => sum(Object.values(s.regions).map(r => r.denied))),
      })
    }
    return all
  }

  // note adds an event to the newest second.
  note(text) { this.samples.get(this.newest)?.events.push(text) }
}
