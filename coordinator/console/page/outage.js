// The banner that explains how an outage affects customers in healthy regions, and which command resolves it.

import { $, list, say } from './dom.js'
import { leaderless } from './words.js'

/**
 * @typedef {{ regions?: { name: string, joined: boolean, away: number, cut: boolean }[], faults?: boolean, coordinators: { state: string }[] }} ClusterState
 * @typedef {{ says: string, command: string }} Notice
 */

// An election or an agent restart takes less time than this, and needs no action.
const graceSeconds = 10

/** @type {Notice} */
const noQuorum = {
  says: "Customers in healthy regions are being denied beyond their region's standing share of strict limits. " +
    'Restart the missing coordinators. If they are lost for good, stop a surviving one, and run this on it:',
  command: 'quorate-coordinator recover --config FILE',
}

/**
 * shellQuote is shell.Quote for the browser.
 * @param {string} text
 */
function shellQuote(text) {
  return /^[\w@:.,+/-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`
}

/**
 * @param {ClusterState} cluster
 * @returns {Notice | null}
 */
function lostRegions(cluster) {
  const joined = (cluster.regions ?? []).filter(r => r.joined)
  const lost = joined.filter(r => r.away >= graceSeconds).map(r => r.name)
  if (!lost.length || lost.length === joined.length) return null
  const impact = `Under strict limits, customers in healthy regions are being denied when they need quota held by ${list(lost)}. `
  if (cluster.faults) return { says: impact + (joined.some(r => r.cut) ? 'Press Reconnect to end the partition.' : ''), command: '' }
  return {
    says: impact + 'If only Redis is down there, restore it. Otherwise, unless this is a planned drain or will be over soon, ' +
      'move the traffic away, stop all agents there, and only then run:',
    command: lost.map(name => `quoratectl regions rm ${shellQuote(name)} --force`).join('; '),
  }
}

/**
 * showOutage shows or hides the notice.
 * @param {ClusterState} cluster
 * @param {number} silentSeconds time since the last response from a leader
 * @returns {void}
 */
export function showOutage(cluster, silentSeconds) {
  const notice = leaderless(cluster.coordinators) && silentSeconds >= graceSeconds ? noQuorum : lostRegions(cluster)
  $('outage').hidden = !notice
  if (!notice) return
  say($('outage-says'), notice.says)
  $('outage-command').hidden = !notice.command
  say($('outage-command'), notice.command)
}
