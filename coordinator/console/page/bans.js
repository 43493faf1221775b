// The "Bans" card, and the ban markers for the displayed keys.
import { $, failed, get, html, lines, linkTo, number, say } from './dom.js'
import { pager } from './pager.js'

// Each request makes the leader list all bans, so they are polled less often than the statistics.
const pollIntervalMs = 3000
let lastPollAt = -Infinity, inFlight = false
let query = { keys: '', find: '', page: 0 }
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
  const isNewSearch = find !== query.find
  query = { keys: ids.join(' '), find, page: isNewSearch ? 0 : query.page }
  if (!inFlight && (isNewSearch || performance.now() - lastPollAt >= pollIntervalMs)) poll()
}

const showPages = pager($('bans-pages'), by => {
  query.page += by
  poll()
})

let latestRequest = 0
async function poll() {
  const request = ++latestRequest
  inFlight = true
  const response = await get('bans', query).catch(failed)
  if (request !== latestRequest) return
  inFlight = false
  lastPollAt = performance.now()
  if (response.problem) return say($('bans-say'), 'This list may be out of date: no leader has answered.')
  banned = response.keys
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
