import { $, failed, fill, get, html, lines, linkTo, say, showError } from './dom.js'
import { bar, drawOrganisation, labelled } from './organisation.js'
import { pager } from './pager.js'
import { currentView, keepView, setLink } from './view.js'
import { time } from './words.js'

// The URL identifies a customer, or a search. A person may have written it, so the server's answer replaces it.
const params = new URLSearchParams(location.search)
const keys = [...params].filter(([name]) => name.startsWith('key.')).map(([name, value]) => `${name.slice(4)}=${value}`)

const refreshIntervalMs = 5000

const ask = (path, query) => get(path, query).catch(failed)
const sentence = text => text[0].toUpperCase() + text.slice(1).trim().replace(/\.?$/, '.')
const unknown = response => response.refused ? sentence(response.problem) : `${response.cause} No data is available.`

// warn shows a problem, with the details from the response that caused it.
function warn(text, response = {}) {
  showError(response.refused ? '' : response.problem)
  $('waiting').hidden = true
  $('problem').hidden = !text
  say($('problem'), text)
}

function warnOfOldData(drawnAt, response) {
  document.body.classList.add('lost')
  warn(`Showing data from ${time((performance.now() - drawnAt) / 1000)} ago. ${response.cause || sentence(response.problem)}`, response)
}

const change = c => html('li', {}, html('div', {}, ...c.lines.map(line => html('div', {}, line))),
  ...(c.message ? [html('q', {}, c.message)] : []), html('p', {}, `${c.when}. ${c.by}`))

function standing(a) {
  if (a.blocked) return ['Blocked', true]
  if (a.spent && !a.served) return ['Quota exhausted', true]
  if (a.blocks.length) return ['Partly blocked', true]
  if (a.used_up) return ['A key is exhausted', true]
  if (a.served === 'perhaps') return ['Over quota, may still be served', true]
  if (a.served && !a.blocks_problem) return ['Over quota, still served', false]
  return a.blocks_problem ? ['Possibly blocked', true] : ['Not blocked', false]
}

/**
 * showAccount shows or hides the account. Its title replaces the page's, so that there is always one h1.
 * @param {boolean} shown
 */
function showAccount(shown) {
  $('account').hidden = !shown
  $('page-title').hidden = shown
}

function draw(a) {
  document.title = `${a.text} · quorate`
  warn(a.nobody ?? '')
  showAccount(!a.nobody)
  $('account').dataset.kind = a.kind
  say($('where'), a.where)
  say($('title'), a.text)
  say($('says'), a.says)
  $('digests').hidden = !a.digests
  say($('digests'), a.digests ?? '')
  const [word, bad] = standing(a)
  say($('standing'), word)
  $('standing').classList.toggle('warn', bad)
  $('blocked').hidden = !a.blocks.length
  lines('blocks', a.blocks, change)
  $('used-up').hidden = !a.used_up
  say($('used-up'), a.used_up)
  $('denials-card').hidden = !a.denials_say
  lines('denials', a.denials, change)
  say($('denials-say'), a.denials_say ?? '')
  const doubts = [...a.doubts, ...a.organisation.doubts, ...a.blocks_problem ? [a.blocks_problem] : []]
  lines('doubts', doubts, text => html('li', { class: 'alert' }, text))
  drawOrganisation(a.organisation)
  if (a.kind) drawBudget(a)
}

function drawBudget(a) {
  lines('figures', a.figures, f => html('div', {}, html('dt', {}, f.name), html('dd', {}, html('b', {}, f.value), ' ', html('small', {}, f.note))))
  $('amount').hidden = a.used === null
  $('amount').style.setProperty('--used', a.used * 100 + '%')
  say($('as-of'), `Usage as of ${a.as_of}.`)
  lines('periods', a.periods, p => html('li', {}, html('div', { class: 'when' }, html('b', {}, p.when), ' ', html('small', {}, (p.open ? 'now' : 'closed') + (p.plan ? `, plan ${p.plan}` : '')), bar(p.used)),
    labelled('Charged', p.charged), ...a.kind === 'meter' ? [] : [labelled('Limit', p.limit), labelled('Included', p.included ?? '–'),
      labelled('From balance', p.from_balance), labelled('Overage', p.overage ?? '–')],
    ...(p.note ? [html('p', {}, p.note)] : [])))
  say($('periods-say'), a.periods_say)
  const mayWhileAway = r => a.local_first ? 'what was left then' : `at most ${r.may}`
  lines('regions', a.regions, r => html('li', { class: r.away ? 'away' : '' }, html('b', {}, r.name),
    html('span', {}, r.away ? `unreachable since ${r.away}` : ''), html('div', { class: 'n' }, r.away ? mayWhileAway(r) : r.may)))
  say($('regions-say'), !a.regions.length ? 'There is no region yet.' : a.blocked ? 'The block takes precedence in every region that has received it.'
    : a.served ? 'Nothing is left of the quota. Requests that are admitted beyond it need no allowance.'
    : a.local_first ? 'The budget is local-first: each region may spend all that is left, as far as it knows.'
    : 'An allowance is what a region may spend without coordination. Connected regions renew it while quota remains.')
  lines('edits', a.edits, change)
  say($('edits-say'), a.edits_say)
}

function replaceQuery(query) {
  const search = query ? '?' + query : ''
  if (search !== location.search) history.replaceState(null, '', location.pathname + search)
}

let timer, lastSuccessAt = null, polling = keys.length > 0
async function poll() {
  clearTimeout(timer)
  if (!polling) return
  const response = await ask('account', params)
  if (!polling) return
  if (!response.problem || response.refused && lastSuccessAt === null) replaceQuery(response.link)
  document.body.classList.toggle('lost', !!response.problem)
  if (!response.problem) {
    lastSuccessAt = performance.now()
    draw(response)
  } else if (lastSuccessAt !== null) {
    warnOfOldData(lastSuccessAt, response)
  } else if (response.refused && !params.has('budget')) {
    return search(keys.join(', '), params.get('domain') ?? '', { refusal: response })        // the URL may lack the domain or the budget
  } else {
    warn(unknown(response), response)
  }
  clearTimeout(timer)
  if (!document.hidden) timer = setTimeout(poll, 2000)
}
document.onvisibilitychange = () => { if (!document.hidden) poll() }

// search lists a customer's budgets, and opens the budget if there is only one. Without search text it lists records.
// refusal explains why the URL matched no customer. pages holds the cursor of each page, up to the one to show. isStep
// is set if the user has just asked, so that Back returns to what was shown before.
let searches = 0, turnPage
const showPages = pager($('accounts-pages'), by => turnPage(by))
async function search(find, domain, { refusal, isStep = false, pages = [{ page: '', first: 1 }] } = {}) {
  const { page } = pages.at(-1)
  const searchId = ++searches
  const response = await ask('accounts', { find, domain, page })
  const accounts = response.accounts ?? []
  if (searchId !== searches) return
  if (response.problem && !response.refused) { // for example during an election
    setTimeout(() => searchId === searches && search(find, domain, { refusal, pages }), 2000)
  }
  const only = find && accounts.length === 1 && !(refusal && domain)
  if (only) $('find').value = history.state?.find ?? '' // Back may show this page as it is now
  if (only) return location[isStep ? 'assign' : 'replace']('customer?' + accounts[0].customer)
  polling = false
  if (!response.problem || response.refused) setLink('find', find, response.link)
  if (!refusal) keepView({ domain, find, pages: pages.length > 1 ? JSON.stringify(pages) : '' }, isStep)
  document.title = 'Customers · quorate'
  showDomains(response.domains ?? [], domain)
  showAccount(false)
  drawFound(response, { find, domain, refusal, pages })
  if (!response.problem) refresh(searchId, { find, domain, refusal, pages })
}

// refresh keeps the results of a search up to date, until the next one. If that fails, they stay, and are marked as old.
async function refresh(searchId, asked) {
  let drawnAt = performance.now()
  for (;;) {
    await new Promise(resolve => setTimeout(resolve, refreshIntervalMs))
    if (searchId !== searches) return
    if (document.hidden) continue
    const response = await ask('accounts', { find: asked.find, domain: asked.domain, page: asked.pages.at(-1).page })
    if (searchId !== searches) return
    if (response.problem && !response.refused) {
      warnOfOldData(drawnAt, response)
    } else {
      drawnAt = performance.now()
      drawFound(response, asked)
    }
  }
}

function drawFound(response, { find, domain, refusal, pages }) {
  const accounts = response.accounts ?? [], { first } = pages.at(-1)
  const next = { page: response.next, first: first + accounts.length }
  turnPage = by => search(find, domain, { refusal, isStep: true, pages: by > 0 ? [...pages, next] : pages.slice(0, -1) })
  showPages({ first, last: next.first - 1, more: !!response.next })
  document.body.classList.remove('lost')
  warn(response.problem ? unknown(response) : refusal && accounts.length < 2 ? unknown(refusal) : '', response)
  $('found').hidden = !!response.problem
  // A row stays while its figures change, so that its link keeps the focus.
  fill($('accounts'), accounts, a => a.customer + a.where + a.text, () => html('li', {}, html('a')), (row, a) => {
    linkTo(row.firstChild, a.customer)
    if (row.shows === JSON.stringify(a)) return
    row.shows = JSON.stringify(a)
    row.firstChild.replaceChildren(html('div', {}, html('b', {}, a.text), ' ', html('small', {}, a.where)),
      html('span', {}, a.terms), ...a.left ? [labelled('Left', a.left)] : [])
  })
  say($('found-says'), response.says ?? '')
}

// showDomains fills the domain selector, which is hidden unless there are several.
function showDomains(domains, chosen) {
  $('domain').hidden = domains.length < 2
  lines('domain', ['', ...domains], d => html('option', { value: d }, d || 'Any domain'))
  $('domain').value = domains.includes(chosen) ? chosen : ''
}

const searchTyped = () => search($('find').value.trim(), $('domain').value, { isStep: true })
$('search').onsubmit = e => { e.preventDefault(); searchTyped() }
$('domain').onchange = searchTyped

function restoreSearch() {
  const { find = '', domain = '', pages } = currentView()
  $('find').value = find
  search(find, domain, history.state?.pages ? { pages: JSON.parse(pages) } : {})
}

window.onpopstate = () => location.reload() // the entry may be that of a customer, or of a search
if (polling) poll()
else restoreSearch()
