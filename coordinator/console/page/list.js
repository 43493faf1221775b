import { $, every, fill, html, linkTo, list, number, say } from './dom.js'
import { followBans, markOf } from './bans.js'
import { pager } from './pager.js'
import { absent } from './words.js'

// The rows change every five seconds, and at once if a new key comes first.
// Under the pointer or the focus, each key keeps its place.
let order = [], ordered = 0, asked = ''

let selected = ''
export function markSelected(id) {
  selected = id
  for (const row of $('keys').rows) {
    const isSelected = row.key === 'key ' + id
    row.classList.toggle('on', isSelected)
    row.querySelector('button')?.setAttribute('aria-pressed', isSelected)
  }
}

// The leader lists the first keys, so a later page asks for all before it. One more key tells whether a page follows.
const pageSize = 10
let page = 0, turned = () => {}
export const onTurn = f => { turned = f }
const showPages = pager($('keys-pages'), by => {
  page = Math.max(0, page + by)
  turned()
})

// pageOf returns the rows of the page that was asked for.
function pageOf(all, asked) {
  const start = asked.page * pageSize, rows = all.slice(start, start + pageSize)
  showPages({ first: start + 1, last: start + rows.length, more: all.length > start + pageSize })
  return rows
}

// typed takes the text of the search, and goes back to the first page.
// Half a name would match far more keys than the leader can count.
let find = ''
export function typed() {
  find = $('find').value.trim()
  page = 0
}
const sortedBy = () => document.querySelector('[name=sort]:checked').value
// listView is the list's part of the page's view, and restoreList its inverse. Defaults are empty.
export const listView = () => ({ sort: sortedBy() === 'used' ? '' : sortedBy(), find, page: page ? String(page + 1) : '' })
export function restoreList(view) {
  const orders = [...document.querySelectorAll('[name=sort]')]
  const order = orders.find(input => input.value === view.sort) ?? orders[0]
  order.checked = true
  find = view.find ?? ''
  $('find').value = find
  page = Math.max(0, (parseInt(view.page) || 1) - 1)
}
export const question = () => ({ sort: sortedBy() === 'rules' ? 'asked' : sortedBy(), find, page, limit: (page + 1) * pageSize + 1 })

// The panel is asked at other moments than the list. The row of its key shows its figures, so that the two agree.
// It also reads pairs in any order, so its key is the result of a search that the leader's list has missed.
let explained = null, explainedText = ''
export function agreeWith(key, text) {
  explained = key
  explainedText = text
}
export const usedOf = key => explained?.id === key.id ? explained.used : key.used

// keep gives the places of keys that are gone to new ones.
function keep(order, keys) {
  const come = keys.filter(k => !order.some(old => old.id === k.id))
  return [...order.map(old => keys.find(k => k.id === old.id) ?? come.shift()), ...come].filter(Boolean)
}

// breakable lets a key that is too long for its line break before a value, and not inside it.
const breakable = text => text.split(/(?<==)(?!=)/).flatMap(part => [html('wbr'), part]).slice(1)

// drawList shows the keys, or the rules. state.asked is the question that they answer.
export function drawList(state, now) {
  const rules = sortedBy() === 'rules', { sort, find } = state.asked
  document.querySelector('table').classList.toggle('rules', rules)
  say($('first'), rules ? 'Rule' : 'Key')
  say($('second'), rules ? '' : 'Limit')
  say($('third'), rules ? 'Not denied' : 'Used now')
  const gone = state.regions.filter(absent).map(r => r.name), lacks = gone.length ? ` Requests in ${list(gone)} are missing.` : ''
  say($('fourth'), ` ${rules ? 'requests' : 'hits'} in a minute${gone.length ? ', at least' : ''}`)
  const watchBans = rows => followBans([state.limit, ...rows].filter(Boolean).map(k => k.id), find)
  if (rules) watchBans([])
  if (rules) return drawRules(pageOf(state.rules.filter(r => r.rule.toLowerCase().includes(find.toLowerCase())), state.asked), lacks)

  const matching = !state.keys.length && explained && explainedText === find ? [explained] : state.keys
  const keys = pageOf(matching, state.asked), query = [sort, find, state.asked.page].join('\n')
  const newFirst = keys.length > 0 && !order.some(k => k.id === keys[0].id)
  if (query !== asked || now - ordered >= 5000 || newFirst) {
    order = query === asked && $('keys').matches(':hover, :has(:focus-visible)') ? keep(order, keys) : keys
    ordered = now
    asked = query
  }
  const rows = order.map(old => [explained, ...state.keys].find(k => k?.id === old.id) ?? old)
  watchBans(rows)
  fill($('keys'), rows, k => 'key ' + k.id, k => {
    const open = html('a', { class: 'link', 'aria-label': `Open the customer page for ${k.text}` }, 'Open')
    linkTo(open, k.customer)
    const row = html('tr', {}, html('td', {}, html('div', { class: 'key' }, html('button', {}, ...breakable(k.text)), open), html('small', { class: 'soft' })), html('td', { class: 'soft' }, html('span'), html('small')),
      html('td', {}, html('i', { class: 'used' }), html('span')), deniedCell())
    row.onclick = () => choose(k.id)
    return row
  }, (row, k) => {
    const [text, limit, used, denied] = row.cells
    say(text.lastChild, (k.regions ?? []).join(', '))
    say(limit.firstChild, k.terms ?? every(k.amount, k.every))
    say(limit.lastChild, [k.label, k.shadow && 'shadow mode'].filter(Boolean).join(', '))
    used.firstChild.style.setProperty('--used', k.used * 100 + '%')
    const mark = markOf(k.id)
    used.title = mark?.says ?? ''
    used.firstChild.hidden = !!(k.meter || k.blocked || mark)
    used.lastChild.classList.toggle('blocked', !!mark)
    say(used.lastChild, mark?.word ?? (k.blocked ? '' : k.meter ? 'no limit' : Math.round(k.used * 100) + ' %'))
    drawDenied(denied, k)
  })
  markSelected(selected)
  const below = rows.some(k => k.denied && k.used <= .97 && !k.blocked && !markOf(k.id))
    ? ' A key below 100 % has denials if it was full earlier, if a region had used its share, or if a request was too large: select it to see which.' : ''
  const blocked = rows.some(k => k.blocked) ? ', and a blocked one as one hit' : ''
  const hits = rows.some(k => k.denied) ? ` A request counts with its cost in hits${blocked}.` : ''
  const digests = rows.some(k => /=[0-9a-f]{32}(,|$)/.test(k.text))
    ? ' A value is shown as its digest if its rule hashes it, or if it is longer than 256 bytes.' : ''
  say($('found'), (rows.length ? find ? 'Matching keys that were used lately, or whose limits have not refilled yet.'
    : 'The busiest of the keys that were used lately, or whose limits have not refilled yet.'
    : state.asked.page ? 'There are no more keys on this page.'
    : find ? 'No key in the list matches. Press Enter to see which limit applies.'
    : 'Keys appear here with their first request.') + hits + digests + lacks + below)
}

const deniedCell = () => html('td', { class: 'n' }, html('span'), html('small', { class: 'soft' }))

// drawDenied shows the denials of a key or a rule, and marks those that shadow mode has admitted anyway.
function drawDenied(cell, { denied, shadow, shadow_denied }) {
  say(cell.firstChild, number(denied))
  cell.firstChild.className = denied ? '' : 'zero'
  say(cell.lastChild, !denied ? '' : shadow ? ' (shadow)' : shadow_denied ? ` (${number(shadow_denied)} shadow)` : '')
}

function drawRules(rules, lacks) {
  fill($('keys'), rules, r => 'rule ' + r.rule, r => html('tr', {}, html('td', { colspan: 2 }, html('b', {}, r.rule === 'none' ? 'No rule: admitted' : r.rule)),
    html('td'), deniedCell()), (row, r) => {
    say(row.cells[1], `${number(r.admitted)}/s`)
    drawDenied(row.cells[2], r)
  })
  say($('found'), 'Requests across all regions. One that a rule has not denied may have been denied by another rule.' + lacks)
}

let choose = () => {}
export const onChoice = f => { choose = f }
