import { $, html, linkTo, lines } from './dom.js'
import { pager } from './pager.js'

const pageSize = 10

export function bar(part) {
  const element = html('i', { class: 'used' })
  element.style.setProperty('--used', part * 100 + '%')
  return element
}

export const labelled = (name, value) => html('div', { class: 'n' }, html('small', {}, name), ' ', value)

function line(row) {
  const name = html(row.customer ? 'a' : 'b', {}, row.text)
  if (row.customer) linkTo(name, row.customer)
  const what = html('div', { class: 'what' }, name, ' ', html('small', {}, row.terms))
  if (row.block) what.append(html('small', { class: 'blocked' }, row.block))
  if (row.used !== null) what.append(bar(row.used))
  const figures = row.figures.map(f => labelled(f.name, f.value))
  return html('li', {}, what, ...figures.length ? figures : [html('small', { class: 'idle' }, 'no recent requests')])
}

// section returns a function that renders one list. The server sends all rows, and the current page is kept when they
// change.
function section(id) {
  let rows = [], page = 0
  const showPages = pager($(id + '-pages'), by => {
    page += by
    draw(rows)
  })
  function draw(all) {
    rows = all
    page = Math.max(0, Math.min(page, Math.ceil(rows.length / pageSize) - 1))
    const start = page * pageSize, shown = rows.slice(start, start + pageSize)
    $(id + '-card').hidden = !rows.length
    lines(id, shown, line)
    showPages({ first: start + 1, last: start + shown.length, more: start + pageSize < rows.length, total: rows.length })
  }
  return draw
}

const sections = Object.fromEntries(['rates', 'budgets', 'keys', 'meters'].map(id => [id, section(id)]))

// drawOrganisation renders a customer's rate limits, budgets, keys and meters.
export function drawOrganisation(organisation) {
  for (const [id, draw] of Object.entries(sections)) draw(organisation[id])
  $('organisation').hidden = Object.keys(sections).every(id => !organisation[id].length)
}
