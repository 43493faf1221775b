import { calm, list, number, share, sum } from './dom.js'

// leaving is true for a region that a button has cut off, until the coordinators notice it.
const leaving = r => r.cut && !r.away && r.joined

// absent is true for a region that goes on without reporting what it admits and denies.
export const absent = r => r.joined && (r.away > 0 || r.cut)

// denies is true if so much is denied that it is worth a word.
const denies = (denied, unit) => denied * unit.scale >= (unit.scale > 1 ? 1 : 10)

// leaderless is true if coordinators answer, and none of them knows a leader.
export const leaderless = coordinators => coordinators.some(c => c.state === 'follows') && !coordinators.some(c => c.state === 'leads')

// missing says why there are no new figures.
export const missing = news => leaderless(news.coordinators)
  ? ['The coordinators have no leader', 'After a few seconds without a leader, each region falls back to its standing share of each strict limit.']
  : ['No current data', `${news.cause} The state of the regions is unknown.`]

// health says in one sentence how the cluster is.
export function health(state) {
  const cut = state.regions.filter(r => r.away && r.joined), goes = state.regions.filter(leaving)
  if (goes.length) return [`Partitioning ${list(goes.map(r => r.name))} …`, true]
  // The leader cannot tell a partitioned region from one that is down. Only the button of a demo can.
  if (cut.length === 1 && cut[0].cut) return [`${cut[0].name} has been partitioned for ${time(cut[0].away)} and serves its own share`, true]
  if (cut.length === 1) return [`${cut[0].name} has been unreachable for ${time(cut[0].away)}`, true]
  if (cut.length > 1) return [`${list(cut.map(r => r.name))} are unreachable`, true]
  const down = state.coordinators.filter(c => c.state === 'stopped')
  if (down.length) return [`${list(down.map(c => c.name))} ${down.length > 1 ? 'are' : 'is'} unreachable. Limits are still enforced`, true]
  const joined = state.regions.filter(r => r.joined)
  if (!joined.length) return ['No region is connected yet', false]
  const waiting = state.regions.filter(r => !r.joined).map(r => r.name)
  if (waiting.length > 3) return [`${waiting.length} of ${state.regions.length} regions have not connected yet`, true]
  if (waiting.length) return [`${list(waiting)} ${waiting.length > 1 ? 'have' : 'has'} not connected yet`, true]
  return [joined.length > 1 ? 'All regions connected' : `${joined[0].name} is connected`, false]
}

export const time = s => s < 100 ? `${Math.round(s)} s` : s < 5400 ? `${Math.round(s / 60)} min` : `${Math.round(s / 3600)} h`

let said = { at: -Infinity }

// happens says what the limit does now, made from the figures. A sentence stays for four seconds at least, unless
// something has failed or is well again, or it is about what is denied.
export function happens(state, shown, unit, now) {
  const [kind, text] = sentence(state, shown, unit), gone = state.regions.filter(absent).map(r => r.name)
  const says = gone.length ? `${text} Denials in ${list(gone)} are unknown.` : text
  const urgent = [kind, said.kind].some(k => ['failed', 'over', 'short'].includes(k))
  if (kind !== said.kind && !urgent && now - said.at < 4000) return said.says
  if (kind !== said.kind) said = { kind, at: now }
  return said.says = says
}

function sentence(state, { names, seconds }, unit) {
  const per = n => `${calm(n * unit.scale)}${unit.text}`, part = n => share(n * unit.scale) + unit.text
  const cut = state.regions.filter(r => r.away && r.joined), goes = state.regions.filter(leaving)
  if (goes.length) return ['failed', `The coordinators will detect it in a few seconds. ${list(goes.map(r => r.name))} can keep serving requests.`]
  if (cut.length > 1) return ['failed', 'Each of them that is still running may admit up to its own share until it reconnects. The others share the rest.']
  if (cut.length) {
    const [r] = cut
    // Together the regions have more than the limit only if this one still has a part of a higher one.
    if (sum(state.regions.map(r => r.part)) > state.limit.rate * 1.01) return ['failed', `${r.name} has not received the new limit, and may admit ${part(r.part)} until it reconnects.`]
    return ['failed', r.keeps > 0.5 && r.part > r.own * 1.05
      ? `${r.name} keeps its ${part(r.part)} for ${time(r.keeps)} more, then it has ${part(r.own)} until it reconnects.`
      : `If ${r.name} is running, it may admit up to ${part(r.part)} until it reconnects. The others share the rest.`]
  }
  const now = seconds.at(-1), before = seconds.at(-10) ?? seconds[0], rate = state.limit.rate
  if (!now || sum(now.admitted) + now.denied === 0) return ['idle', 'There is no traffic. Each region keeps a share, and enforces it locally.']
  if (denies(now.denied, unit)) {
    const asked = sum(now.admitted) + now.denied, lately = r => sum(r.denied.slice(-unit.smooth))
    if (asked > rate) return ['over', `Demand is ${per(asked)}, which exceeds the limit. ${per(now.denied)} are denied.`]
    const most = state.regions.reduce((a, b) => lately(b) > lately(a) ? b : a)
    return ['short', `${most.name} has used its share and is denying requests. It has requested spare capacity from the other regions.`]
  }
  const moved = names.map((name, i) => ({ name, by: now.parts[i] - before.parts[i] }))
  const up = moved.reduce((a, b) => b.by > a.by ? b : a), down = moved.reduce((a, b) => b.by < a.by ? b : a)
  if (up.by > rate * .05) return ['up' + up.name, `${up.name} needs more, and gets it` + (down.by < -rate * .03 ? ` from ${down.name}.` : ' from spare capacity.')]
  return ['calm', 'Each region has the share that it needs, and enforces it locally.']
}

// shadowNote is a further sentence if shadow mode has admitted some of the denials of a key or a rule.
export function shadowNote({ denied, shadow, shadow_denied }) {
  if (denied && shadow) return ' Shadow mode admits these requests anyway.'
  return shadow_denied ? ` Shadow mode admitted ${number(shadow_denied)} of the last minute's denials anyway.` : ''
}

// says is the line below a region's name.
export function says(region, admitted, denied, unit) {
  if (!region.joined) return 'has no agent yet'
  if (region.away) return region.keeps > 0.5 && region.part > region.own * 1.05 ? `unreachable, keeps it for ${time(region.keeps)}` : 'unreachable, denials unknown'
  if (leaving(region)) return 'is being partitioned'
  if (denies(denied, unit) || denied > admitted) return `denies ${calm(denied * unit.scale)}${unit.text}`
  return `uses ${calm(admitted * unit.scale)}${unit.text}`
}

export const versions = state => {
  const known = [...state.coordinators.map(c => [c.name, c.version]), ...state.regions.flatMap(r => (r.versions ?? []).map(v => [r.name, v]))].filter(([, v]) => v && v !== 'unknown')
  const all = [...new Set(known.map(([, v]) => v))]
  if (!all.length) return ''
  if (all.length === 1) return `Version ${all[0]}`
  return 'Versions: ' + all.map(v => `${v} (${list([...new Set(known.filter(([, have]) => have === v).map(([name]) => name))])})`).join(', ')
}
