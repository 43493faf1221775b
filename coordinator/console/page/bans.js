// The card "Bans", and which keys on the screen are banned.
import { $, failed, get, html, lines, linkTo, number, say } from './dom.js'
import { pager } from './pager.js'

// Each answer costs the leader a list of all bans, so the page asks less often than for its figures.
const askEvery = 3000
let askedAt = -Infinity, waiting = false
let question = { keys: '', find: '', page: 0 }
/** @type {Record<string, string>} */
let banned = {}

/**
 * banOf returns a sentence about the ban that denies a key, or ''.
 * @type {(id: string) => string}
 */
export const banOf = id => banned[id] ?? ''

/**
 * followBans keeps the card and banOf up to date, in the background.
 * @type {(ids: string[], find: string) => void}
 */
export function followBans(ids, find) {
  const isNewSearch = find !== question.find
  question = { keys: ids.join(' '), find, page: isNewSearch ? 0 : question.page }
  if (!waiting && (isNewSearch || performance.now() - askedAt >= askEvery)) ask()
}

const showPages = pager($('bans-pages'), by => {
  question.page += by
  ask()
})

let turns = 0
async function ask() {
  const turn = ++turns
  waiting = true
  const news = await get('bans', question).catch(failed)
  if (turn !== turns) return
  waiting = false
  askedAt = performance.now()
  if (news.problem) return say($('bans-say'), 'This list may be out of date: no leader has answered.')
  banned = news.keys
  question.page = news.page
  draw(news)
}

function draw({ total, found, first, bans }) {
  $('bans-card').hidden = !total
  say($('bans-title'), `Bans (${number(total)})`)
  lines('bans', bans, ban => {
    const link = html('a', { class: 'link' }, ban.text)
    linkTo(link, ban.customer)
    return html('li', {}, html('div', {}, link), html('p', {}, ban.says))
  })
  const last = first + bans.length - 1
  showPages({ first, last, more: last < found, total: found })
  say($('bans-say'), found ? 'quoratectl unblock lifts a ban, or with --rule all bans of a rule.' : 'No ban matches the search.')
}
