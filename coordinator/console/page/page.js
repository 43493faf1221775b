import { $, every, failed, fill, get, html, list, number, say, showError } from './dom.js'
import { markOf } from './bans.js'
import { ceiling, draw, group, unitOf, width } from './chart.js'
import { History } from './history.js'
import { agreeWith, drawList, listView, markSelected, onChoice, onTurn, question, restoreList, typed, usedOf } from './list.js'
import { sayTraffic, trafficOfKey, trafficOfRule } from './traffic.js'
import { showOutage } from './outage.js'
import { showShadow } from './shadow.js'
import { currentView, keepView, setLink } from './view.js'
import { drawReason } from './why.js'
import { absent, happens, health, leaderless, missing, shadowNote, time, versions } from './words.js'

const past = new History()
let state = null          // the last answer of a leader
// The chart, the marked row and the panel show the same key.
let chosen = ''           // the key that the user has chosen, '' for the default: the most denied one, or the busiest
let selected = ''         // the key that is shown, '' if the chart shows a rule or nothing
let entered = null        // what the user has asked about with Enter
let uncharted = null      // the answer to that, if it has no key to chart
let heard = performance.now() // when a leader answered last
let charted = 0           // when an answer had a chart, or came from a new leader

const kinds = { local_first: 'Local-first global limit', per_region: 'Per-region limit' }

let timer
async function poll() {
  clearTimeout(timer)
  const began = performance.now(), asked = { ...question(), key: chosen, shown: selected }
  try {
    show({ ...await get('state', asked), asked }, performance.now())
  } catch (e) {
    lost({ ...failed(e), coordinators: [], regions: [] }, performance.now())
  }
  clearTimeout(timer)
  if (!document.hidden) timer = setTimeout(poll, Math.max(100, 1000 - (performance.now() - began)))
}
document.onvisibilitychange = () => { if (!document.hidden) poll() }

const hasChart = answer => !!(answer?.limit || answer?.rule)

function show(news, now) {
  if (news.asked.key !== chosen) return // the user has chosen another key meanwhile
  $('demo').hidden = !news.faults
  if (news.problem) return lost(news, now)
  setLink('find', news.asked.find, news.link)
  heard = now
  document.body.classList.remove('lost')
  showError('')
  // The key that was just chosen comes with one of the next answers, and so does the first chart of a new leader.
  if (hasChart(news) || news.term !== state?.term) charted = now
  const keepsChart = !hasChart(news) && hasChart(state) && now - charted <= 3000
  state = keepsChart ? { ...news, limit: state.limit, rule: state.rule, regions: state.regions } : news
  tell(...health(state))
  showOutage(news, 0)
  showShadow(news.regions)
  crew(state)
  if (entered && uncharted) select('')
  else if (news.limit || !chosen) select(state.limit?.id ?? '')
  drawList(news, now)
  const limit = state.limit
  $('back').hidden = !chosen && !entered
  if (entered && uncharted) return noChart(uncharted)
  if (!limit) return state.rule ? rule(state.rule, now) : empty()
  say($('name'), limit.label ? `${limit.label} · ${limit.text}` : limit.text)
  const kind = kinds[limit.enforcement] ?? 'Global limit'
  const noun = limit.budget ? ' ' : limit.amount === 1 ? ' request ' : ' requests ' // budgets often count tokens or money
  say($('title'), limit.budget?.prepaid ? 'Global prepaid balance' : `${kind}: ${every(limit.amount, limit.every).replace(' ', noun)}`)
  if (limit.blocked) say($('title'), 'Blocked requests')
  const mark = markOf(limit.id)
  if (mark) return blocked(mark.says)
  if (limit.blocked) return wasBlocked(limit)
  if (limit.meter) return meter(limit)
  if (limit.budget) return budget(limit, state.regions.filter(r => r.joined))
  if (limit.enforcement) return live(trafficOfKey(limit), now)
  if (limit.seconds > 60 || !limit.rate) return slow(limit, state.regions.filter(absent).map(r => r.name))
  live(limit, now)
}

/** @type {(id: string, now: number) => void} */
function rule(id, now) {
  say($('name'), 'All keys together')
  say($('title'), id === 'none' ? 'Requests that match no rule' : `Busiest rule: ${id}`)
  live({ ...state.rules.find(r => r.rule === id), ...trafficOfRule(id) }, now)
}

/** @type {(limit: import('./traffic.js').Subject, now: number) => void} */
function live(limit, now) {
  document.body.dataset.state = 'live'
  const regions = limit.traffic ? state.regions.map(r => ({ ...r, part: 0 })) : state.regions
  const unit = unitOf(limit), drawn = { ...state, limit, regions: group(regions) }
  const fresh = past.take(drawn, now)
  events(state.coordinators)
  const names = drawn.regions.map(r => r.name), seconds = past.last(width() + 6, unit.smooth, names, ceiling(limit, unit))
  draw(drawn, unit, seconds, fresh)
  say($('legend-unit'), state.limit ? 'In hits' : 'In requests')
  const traffic = limit.traffic ? sayTraffic(regions, limit) : happens(state, { names, seconds }, unit, now)
  say($('happens'), traffic + shadowNote(limit))
}

// tell says how the cluster is.
function tell(says, warn) {
  $('health-icon').setAttribute('d', warn ? 'M6.5 10H2m16 0h-4.5M7.5 6.5v7m5-7v7' : 'm5 10.5 3.5 3.5L15.5 6.5')
  $('health').classList.toggle('warn', warn)
  say($('health-says'), says)
  say($('spoken'), says.replace(/ for \d+ \w+/, ''))        // read aloud once, not each second
}

// crew says who takes part, and nothing about the regions if the state is old.
// A demo has buttons that cut a region off or stop the leader.
function crew(state, isOld = false) {
  const word = { leads: ' (leader)', follows: '', stopped: ' (unhealthy)', unknown: ' (unknown)' }
  fill($('coordinators'), state.coordinators, c => c.name, () => html('li'), (li, c) => { li.className = c.state; say(li, c.name + word[c.state]) })
  fill($('regions'), state.regions, r => r.name, () => html('li', {}, html('span'), html('span', { class: 'soft' }), html('button', { class: 'do' })), (li, r) => {
    const [name, answers, cut] = li.children
    li.className = !r.joined || isOld ? 'unknown' : r.away ? 'stopped' : 'good'
    say(name, r.away && r.joined && !isOld ? `${r.name} unreachable for ${time(r.away)}` : r.name)
    say(answers, isOld ? ' (unknown)' : !r.joined ? ' has no agent yet' : r.away || r.answer === null ? '' : ` responds in ${r.answer < 0.1 ? 'under 0.1' : r.answer.toFixed(1)} ms`)
    cut.hidden = !state.faults
    say(cut, r.cut ? 'Reconnect' : 'Partition')
    cut.setAttribute('aria-label', `${r.cut ? 'Reconnect' : 'Partition'} ${r.name}`)
    cut.onclick = () => press('cut', { region: r.name, off: !r.cut })
  })
  say($('versions'), versions(state))
  $('stop').hidden = !state.faults
  $('stop').disabled = !state.coordinators.some(c => c.state === 'leads')
}

// events notes in the chart who leads. The leader itself knows only that it does.
let led = null
function events(coordinators) {
  const leads = coordinators.find(c => c.state === 'leads')?.name
  if (leads && led !== null && led !== leads) past.note(`${leads} elected`)
  led = leads ?? led
}

function blank(kind, title, text, code, used) {
  document.body.dataset.state = kind
  $('amount').hidden = used === undefined
  $('amount').style.setProperty('--used', used * 100 + '%')
  fill($('blank-says'), [['b', title], ['span', text], ['code', code]].filter(([, text]) => text), ([tag]) => tag, ([tag]) => html(tag, tag === 'span' ? { class: 'soft' } : {}),
    (element, [, text]) => say(element, text))
}

function empty() {
  say($('name'), '')
  say($('title'), 'Global limit')
  say($('happens'), 'Each region gets the share that it needs, and enforces it locally.')
  if (state.rules.length) return blank('empty', 'No requests for a key yet', 'Choose "By rule" to see all requests.')
  blank('empty', 'No requests in the last two minutes', state.try ? 'Send the first one:' : 'The chart begins with the next one.', state.try)
}

// blocked stands in for the chart of a blocked or banned key, which would show what was admitted before that.
function blocked(sentence) {
  say($('happens'), sentence)
  blank('slow', 'Every request is denied', 'Blocked requests do not reach the limit. Choose "Most denied hits" to see how many there are.')
}

// wasBlocked shows the blocked requests of a key whose block is not known, for example because it has ended.
function wasBlocked(limit) {
  say($('happens'), 'Blocked requests do not reach a limit.')
  blank('slow', `${number(limit.denied)} denied by a block or a ban`, 'in the last minute, across all regions.')
}

// noChart stands in for the chart while the panel is about something else than the key of a limit.
function noChart(reason) {
  say($('name'), reason.text)
  say($('title'), 'Limits')
  say($('happens'), '')
  blank('empty', 'No chart for this question', 'The answer is under "Is this denied?".')
}

// slow shows a limit by the hour or day. It changes too slowly for a chart of two minutes.
function slow(limit, away) {
  const used = usedOf(limit)
  blank('slow', `${Math.round(used * 100)} % is used`, `About ${number(limit.burst * (1 - used))} of ${number(limit.burst)} are left across all regions.`, '', used)
  say($('happens'), 'Each region has a share, and enforces it locally.' + (away.length ? ` Usage in ${list(away)} is unknown.` : ''))
}

// budget shows a limit that the coordinators count.
function budget(limit, regions) {
  const { says, left } = limit.budget, away = regions.filter(r => r.away).map(r => r.name)
  blank('slow', `${Math.round(limit.used * 100)} % is used`, `${says} across all regions.`, '', limit.used)
  const may = limit.serves_overage ? 'Requests beyond the quota are served, and counted as overage.'
    : limit.enforcement ? 'Each region may spend all that is left, as far as it knows.'
    : `Without coordination, ${list(regions.map((r, i) => `${r.name} ${i ? '' : 'may spend '}${r.may.toLocaleString('en')}`))}.`
  say($('happens'), (left ? may + shadowNote(limit) : exhausted(limit)) + (away.length ? ` Usage in ${list(away)} is counted later.` : ''))
}

// exhausted says what becomes of the requests for a budget that has nothing left.
function exhausted(limit) {
  if (limit.shadow) return 'The quota is used up. Shadow mode admits further requests, and counts the overage.'
  if (limit.serves_overage) return 'The quota is used up. Further requests are served, and counted as overage.'
  if (limit.budget.held) return 'Running calls hold what is left of the quota, until they are settled.'
  if (!limit.denied || limit.shadow_denied) return 'Nothing is left of the quota.' + shadowNote(limit)
  return 'The quota is exhausted, so every region denies requests.'
}

function meter(limit) {
  say($('title'), 'Global usage meter')
  say($('happens'), 'A meter never denies.')
  blank('slow', limit.budget.says, 'in this period, across all regions.')
}

// lost says why there are no new figures. The last ones stay, in grey, and the page says how old they are.
function lost(news, now) {
  if (!leaderless(news.coordinators) && now - heard < 2500) return      // one slow answer
  const [says, text] = missing(news)
  tell(says, true)
  showOutage(news, (now - heard) / 1000)
  showError(leaderless(news.coordinators) ? '' : news.problem)
  if (!state) {
    crew(news)
    return blank('alone', says, text)
  }
  if (led && news.coordinators.some(c => c.name === led && c.state === 'stopped')) {
    past.note(`${led} stopped`)
    led = ''
  }
  state = { ...state, coordinators: news.coordinators.length ? news.coordinators : state.coordinators.map(c => ({ ...c, state: 'unknown' })) }
  crew(state, true)
  say($('happens'), `Showing data from ${time((now - heard) / 1000)} ago. ${text}`)
  document.body.classList.add('lost')
}

// select marks the row of the chart's key, and explains it.
function select(id, aloud = false) {
  if (id === selected && !aloud) return
  selected = id
  markSelected(id)
  if (!entered) again(aloud)
}

function chart(id, isStep = true) {
  chosen = id
  remember(isStep)
  poll()
}

// remember puts the user's choices into the URL. All keystrokes of one search are one step for Back.
let isTyping = false
function remember(isStep) {
  if (isStep) isTyping = false
  keepView({ key: chosen, ask: entered ?? '', ...listView() }, isStep)
}

// restore shows the view of the URL.
function restore() {
  const view = currentView()
  clearTimeout(typing)
  isTyping = false
  restoreList(view)
  chosen = view.key ?? ''
  entered = view.ask || null
  uncharted = null
  if (chosen) select(chosen)
  return poll().then(() => again())
}

// The reason is asked for when a key is selected, and again while it is shown.
let explaining = 0, answered = 0
const unanswered = e => ({ text: '', failed: true, says: [`Unknown. ${e.status === 503 ? e.message.trim() : failed(e).cause}`] })
async function why(aloud) {
  const turn = ++explaining, query = entered ? { find: entered } : { key: selected }
  const reason = entered || selected
    ? await get('why', query).catch(unanswered)
    : { text: '', says: ['Select a key in the list, or type one in the search box and press Enter.'] }
  if (turn !== explaining) return
  answered = turn
  if (!reason.failed) setLink('ask', query.find, reason.link)
  agreeWith(reason.row, query.find)
  drawList(state, performance.now())
  drawReason(reason)
  if (entered && !reason.failed) {
    const hadChart = !uncharted
    uncharted = reason.chart ? null : reason
    if ((reason.chart ?? '') !== chosen || hadChart !== !uncharted) chart(reason.chart ?? '', false)
  }
  if (aloud) say($('answered'), [reason.text, reason.says[0]].filter(Boolean).join(': '))
}
const again = aloud => { if (!document.hidden && state) why(aloud) }
onChoice(id => {
  entered = null
  select(id, true)
  chart(id)
})
setInterval(() => { if (answered === explaining) again() }, 2000)

async function changes() {
  let news
  try { news = await get('changes') } catch { return }
  const when = text => {
    const at = new Date(text), now = new Date()
    if (isNaN(at)) return text
    if (at.toDateString() === now.toDateString()) return at.toLocaleString('en-GB', { hour: '2-digit', minute: '2-digit' })
    const year = at.getFullYear() === now.getFullYear() ? undefined : 'numeric'
    return at.toLocaleString('en-GB', { day: 'numeric', month: 'short', year })
  }
  const what = c => {
    const all = c.lines.map(line => html('div', {}, line))
    return c.summary ? [html('details', {}, html('summary', {}, c.summary), ...all)] : all
  }
  const create = c => html('li', {}, html('div', {}, ...what(c)), html('span', {}, when(c.when)),
    ...(c.message ? [html('q', {}, c.message)] : []), html('p'))
  fill($('changes'), news.changes.map((c, i) => ({ ...c, i })), c => c.when + c.what + c.message, create, (li, c) => {
    const force = c.i ? '' : news.missing.length ? `Not yet in effect in ${list(news.missing)}.` : 'In effect in all regions.'
    say(li.lastChild, [c.by, force].filter(Boolean).join(' '))
  })
  $('no-changes').hidden = news.changes.length > 0
}
setInterval(() => { if (!document.hidden) changes() }, 10000)

// The two buttons of a demo.
async function press(path, query) {
  await fetch('console/' + path + '?' + new URLSearchParams(query), { method: 'POST' })
  poll()
}
$('stop').onclick = () => { $('stop').disabled = true; press('stop') }
$('back').onclick = () => { entered = null; chart('') }
$('sort').onchange = () => { typed(); remember(true); poll() }
onTurn(() => { remember(true); poll() })
let typing
$('find').oninput = () => {
  clearTimeout(typing)
  typing = setTimeout(() => {
    typed()
    remember(!isTyping)
    isTyping = true
    poll()
  }, 300)
}
$('find').onkeydown = e => {
  if (e.key !== 'Enter' || !$('find').value.trim()) return
  clearTimeout(typing)
  typed()
  entered = $('find').value.trim()
  uncharted = null
  remember(!isTyping)
  isTyping = false
  poll()
  again(true)
}
const shortcut = e => e.key === '/' && !e.target.matches('input')
document.onkeydown = e => { if (shortcut(e)) e.preventDefault() }      // some browsers search the page with it
document.onkeyup = e => { if (shortcut(e)) $('find').focus() }

blank('loading', 'Loading …')
window.onpopstate = restore
restore().then(changes)
