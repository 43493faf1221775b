// The "Bans" card, and the marks of the displayed keys that are blocked or banned.
import { $, failed, get, html, lines, linkTo, number, say } from './dom.js'
import { pager } from './pager.js'

// Each request makes the leader search all blocks and bans, so they are polled less often than the statistics. There can
// be tens of thousands, so the pause grows with the time of an answer.
const minPauseMs = 3000, pausePerAnswer = 10
let nextPollAt = -Infinity, inFlight = false
let query = { keys: '', find: '', page: 0 }
/** @type {Record<string, { word: string, says: string }>} */
let marks = {}

/**
 * markOf returns a word and a sentence for the block or ban that denies a key, if there is one.
 * @type {(id: string) => { word: string, says: string } | undefined}
 */
export const markOf = id => marks[id]

/**
 * followBans keeps the card and markOf up to date, in the background.
 * @type {(ids: string[], find: string) => void}
 */
export function followBans(ids, find) {
  const isNewSearch = find !== query.find
  query = { keys: ids.join(' '), find, page: isNewSearch ? 0 : query.page }
  if (!inFlight && (isNewSearch || performance.now() >= nextPollAt)) poll()
}

const showPages = pager($('bans-pages'), by => {
  query.page += by
  poll()
})

let latestRequest = 0
async function poll() {
  const request = ++latestRequest, began = performance.now()
  inFlight = true
  const response = await get('bans', query).catch(failed)
  if (request !== latestRequest) return
  inFlight = false
  const now = performance.now()
  nextPollAt = now + Math.max(minPauseMs, response.problem ? 0 : pausePerAnswer * (now - began))
  if (response.problem) return say($('bans-say'), 'This list may be out of date: no leader has answered.')
  marks = response.keys
  query.page = response.page
  draw(response)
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
