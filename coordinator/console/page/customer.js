import { $, failed, get, html, lines, linkTo, say, showError } from './dom.js'
import { bar, drawOrganisation, labelled } from './organisation.js'
import { pager } from './pager.js'
import { time } from './words.js'

// The address names a customer, or at most a domain. Hidden values are in it only as digests, so a search stays out of it.
const address = new URLSearchParams(location.search)
const keys = [...address].filter(([name]) => name.startsWith('key.')).map(([name, value]) => `${name.slice(4)}=${value}`)

const ask = (path, query) => get(path, query).catch(failed)
const sentence = text => text[0].toUpperCase() + text.slice(1).trim().replace(/\.?$/, '.')
const unknown = news => news.refused ? sentence(news.problem) : `${news.cause} No data is available.`

// warn shows a problem. news is the answer that has led to it.
function warn(text, news = {}) {
  showError(news.refused ? '' : news.problem)
  $('waiting').hidden = true
  $('problem').hidden = !text
  say($('problem'), text)
}

const change = c => html('li', {}, html('div', {}, ...c.lines.map(line => html('div', {}, line))),
  ...(c.message ? [html('q', {}, c.message)] : []), html('p', {}, `${c.when}. ${c.by}`))

function standing(a) {
  if (a.blocks.length) return ['Blocked', true]
  if (a.spent) return ['Quota exhausted', true]
  if (a.used_up) return ['A key is exhausted', true]
  return a.blocks_problem ? ['Possibly blocked', true] : ['Not blocked', false]
}

function draw(a) {
  document.title = `${a.text} · quorate`
  warn(a.nobody ?? '')
  $('account').hidden = !!a.nobody
  $('account').dataset.kind = a.kind
  say($('where'), a.where)
  say($('title'), a.text)
  say($('says'), a.says)
  const [word, bad] = standing(a)
  say($('standing'), word)
  $('standing').classList.toggle('warn', bad)
  $('blocked').hidden = !a.blocks.length
  lines('blocks', a.blocks, change)
  $('used-up').hidden = !a.used_up
  say($('used-up'), a.used_up)
  $('denials-card').hidden = !a.denials.length
  lines('denials', a.denials, change)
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
  lines('periods', a.periods, p => html('li', {}, html('div', { class: 'when' }, html('b', {}, p.when), ' ', html('small', {}, p.open ? 'now' : 'closed'), bar(p.used)),
    labelled('Charged', p.charged), ...a.kind === 'meter' ? [] : [labelled('From balance', p.from_balance), labelled('Limit', p.limit)],
    ...(p.note ? [html('p', {}, p.note)] : [])))
  say($('periods-say'), a.periods_say)
  const mayWhileAway = r => a.local_first ? 'what was left then' : `at most ${r.may}`
  lines('regions', a.regions, r => html('li', { class: r.away ? 'away' : '' }, html('b', {}, r.name),
    html('span', {}, r.away ? `unreachable since ${r.away}` : ''), html('div', { class: 'n' }, r.away ? mayWhileAway(r) : r.may)))
  say($('regions-say'), !a.regions.length ? 'There is no region yet.' : a.blocks.length ? 'The block takes precedence in every region that has received it.'
    : a.local_first ? 'The budget is local-first: each region may spend all that is left, as far as it knows.'
    : 'An allowance is what a region may spend without coordination. Connected regions renew it while quota remains.')
  lines('edits', a.edits, change)
  say($('edits-say'), a.edits_say)
}

let timer, heard = null, following = keys.length > 0
async function follow() {
  clearTimeout(timer)
  if (!following) return
  const news = await ask('account', address)
  if (!following) return
  document.body.classList.toggle('lost', !!news.problem)
  if (!news.problem) {
    heard = performance.now()
    draw(news)
  } else if (heard !== null) {
    warn(`Showing data from ${time((performance.now() - heard) / 1000)} ago. ${news.cause || sentence(news.problem)}`, news)
  } else if (news.refused && !address.has('budget')) {
    return search(keys.join(', '), address.get('domain') ?? '', news)        // the address may lack the domain or the budget
  } else {
    warn(unknown(news), news)
  }
  clearTimeout(timer)
  if (!document.hidden) timer = setTimeout(follow, 2000)
}
document.onvisibilitychange = () => { if (!document.hidden) follow() }

// search lists the budgets of a customer, and opens the only one. Without a text it lists records.
// refusal is why the address has led to no customer. pages has the start of each page, up to the one to show.
let searches = 0, turnPage
const showPages = pager($('accounts-pages'), by => turnPage(by))
async function search(find, domain, refusal, pages = [{ page: '', first: 1 }]) {
  const { page, first } = pages.at(-1)
  const turn = ++searches, news = await ask('accounts', { find, domain, page }), accounts = news.accounts ?? []
  if (turn !== searches) return
  if (news.problem && !news.refused) { // as during an election
    setTimeout(() => turn === searches && search(find, domain, refusal, pages), 2000)
  }
  const next = { page: news.next, first: first + accounts.length }
  turnPage = by => search(find, domain, refusal, by > 0 ? [...pages, next] : pages.slice(0, -1))
  showPages({ first, last: next.first - 1, more: !!news.next })
  const only = find && accounts.length === 1 && !(refusal && domain)
  if (only) return location[refusal ? 'replace' : 'assign']('customer?' + accounts[0].customer)
  following = false
  offer(news.domains ?? [], news.domain || domain)
  warn(news.problem ? unknown(news) : refusal && accounts.length < 2 ? unknown(refusal) : '', news)
  $('account').hidden = true
  $('found').hidden = !!news.problem
  lines('accounts', accounts, a => {
    const link = html('a', {}, html('div', {}, html('b', {}, a.text), ' ', html('small', {}, a.where)), html('span', {}, a.terms))
    if (a.left) link.append(labelled('Left', a.left))
    linkTo(link, a.customer)
    return html('li', {}, link)
  })
  say($('found-says'), news.says ?? '')
}

// offer lets people choose among several domains.
function offer(domains, chosen) {
  $('domain').hidden = domains.length < 2
  lines('domain', ['', ...domains], d => html('option', { value: d }, d || 'Any domain'))
  $('domain').value = domains.includes(chosen) ? chosen : ''
}

const searchTyped = () => search($('find').value.trim(), $('domain').value)
$('search').onsubmit = e => { e.preventDefault(); searchTyped() }
$('domain').onchange = searchTyped

if (following) follow()
else search('', address.get('domain') ?? '')
