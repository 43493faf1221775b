// The chart of a strict limit shows how the regions divide it. A local-first or per-region limit is not divided, and a
// rule has no single limit. Their charts show the traffic of each region instead.
import { calm, list, number, sum } from './dom.js'
import { absent } from './words.js'

/**
 * @typedef {object} Subject what the chart shows
 * @property {string} id
 * @property {number} seconds the period of the limit
 * @property {number} rate the limit per second, 0 if the chart has no line for it
 * @property {string} [enforcement]
 * @property {number} [denied] in the last minute
 * @property {boolean} [shadow] whether all denials were admitted anyway
 * @property {boolean} [traffic] whether the chart shows traffic instead of regional shares
 */
/** @typedef {{ name: string, admitted: number[], denied: number[] }} Region */

/** @type {(rule: string) => Subject} */
export const trafficOfRule = rule => ({ id: 'rule ' + rule, seconds: 1, rate: 0, traffic: true })

/**
 * The limit line is drawn only if the limit applies to the sum of all regions, and its period fits in the chart.
 * @type {(limit: Subject) => Subject}
 */
export function trafficOfKey(limit) {
  if (limit.enforcement === 'local_first' && limit.seconds <= 60 && limit.rate) return { ...limit, traffic: true }
  return { ...limit, seconds: 1, rate: 0, traffic: true }
}

/** @type {(counts: number[], seconds: number) => number} */
export const perSecond = (counts, seconds) => sum(counts.slice(-seconds)) / seconds

/** @type {(region: Region, seconds: number) => number} */
export const requestRate = (region, seconds) => perSecond(region.admitted, seconds) + perSecond(region.denied, seconds)

/**
 * sayTraffic returns the caption of a traffic chart.
 * @type {(regions: Region[], subject: Subject) => string}
 */
export function sayTraffic(regions, subject) {
  const seconds = 5
  const denying = regions.filter(r => perSecond(r.denied, seconds) > 0)
  const denied = sum(denying.map(r => perSecond(r.denied, seconds)))
  const says = denying.length
    ? `Denied now: ${calm(denied)}/s, in ${list(denying.map(r => r.name))}.`
    : subject.denied ? `Denied in the last minute: ${number(subject.denied)}, but none at the moment.`
    : 'Nothing is denied at the moment.'
  const unknown = regions.filter(absent).map(r => r.name)
  return unknown.length ? `${says} Requests in ${list(unknown)} are missing.` : says
}
