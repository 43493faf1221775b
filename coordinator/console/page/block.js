import { get } from './dom.js'

// A blocked request never reaches a limit, so the chart of a blocked key would otherwise show no denials.

const pollIntervalMs = 3000
let known = { key: '', says: '' }
let lastPollAt = -Infinity

/**
 * blockOf returns a sentence about the block or ban of the chart's key, or '' if none is known.
 * It polls in the background, and only while blocks are denying requests.
 * @type {(state: { limit?: { id: string }, rules: { rule: string, denied: number }[] }, now: number) => string}
 */
export function blockOf(state, now) {
  const key = state.limit?.id
  if (!key || !state.rules.some(r => r.denied && r.rule.endsWith('#block'))) return ''
  if (now - lastPollAt >= pollIntervalMs) {
    lastPollAt = now
    get('why', { key }).catch(() => ({})).then(reason => { known = { key, says: reason.block ?? '' } })
  }
  return known.key === key ? known.says : ''
}
