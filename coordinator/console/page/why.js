// The panel "Is this denied?": the verdict and the rows of `quoratectl explain`, and the figures of the limit.
import { $, html, lines, linkTo, say } from './dom.js'

/**
 * @typedef {{ name: string, value: string }} Fact
 * @typedef {object} Reason
 * @property {string} text the key
 * @property {string[]} says the verdict, and then any warnings
 * @property {string} [advice] the end of the verdict, where backticks enclose commands
 * @property {{ region: string, verdict: string, details: string }[]} [regions]
 * @property {Fact[]} [facts]
 * @property {Fact[]} [details]
 * @property {string} [customer]
 */

/** @type {(text: string) => (string | HTMLElement)[]} */
const withCommands = text => text.split(/`([^`]+)`/).map((part, i) => i % 2 ? html('code', {}, part) : part)

/** @type {(id: string, facts: Fact[] | undefined, show: (text: string) => (string | HTMLElement)[]) => void} */
function drawFacts(id, facts, show) {
  const terms = (facts ?? []).flatMap(f => [['dt', f.name], ['dd', f.value]])
  lines(id, terms, ([tag, text]) => html(tag, {}, ...show(text)))
}

/**
 * paragraph shows a sentence. What stands before the colon of a verdict is its answer, and is bold. Only the advice has
 * commands: before it, a backtick is part of a key or of a block's reason.
 * @type {(sentence: { text: string, isVerdict: boolean, advice: string }) => HTMLElement}
 */
function paragraph({ text, isVerdict, advice }) {
  const end = isVerdict ? text.indexOf(': ') + 1 : 0
  return html('p', {}, html('b', {}, text.slice(0, end)), text.slice(end, text.length - advice.length), ...withCommands(advice))
}

/** @type {(reason: Reason) => void} */
export function drawReason(reason) {
  say($('why-for'), reason.text)
  const sentences = reason.says.map((text, i) => ({ text, isVerdict: i === 0, advice: i === 0 && reason.advice || '' }))
  lines('verdict', sentences, paragraph)
  lines('verdicts', reason.regions ?? [], r => html('li', {},
    html('b', {}, r.region), ' ', html('span', { class: r.verdict === 'denied' ? 'is-denied' : '' }, r.verdict), ' ', html('small', {}, r.details)))
  drawFacts('figures', reason.facts, withCommands)
  drawFacts('facts', reason.details, text => [text]) // they quote keys
  linkTo($('customer'), reason.customer)
  $('details').hidden = !reason.details?.length
}
