import { html, number, say } from './dom.js'

// pager fills an element with the buttons for the pages of a list. They call turn with -1 or 1.
// It returns a function that shows which rows are listed, counted from 1, and whether more follow.
export function pager(element, turn) {
  const previous = html('button', { class: 'do previous' }, 'Previous')
  const next = html('button', { class: 'do next' }, 'Next')
  const rows = html('span', { role: 'status' })
  previous.onclick = () => turn(-1)
  next.onclick = () => turn(1)
  element.append(rows, previous, next)
  element.classList.add('pager')
  element.hidden = true
  return ({ first, last, more, total }) => {
    element.hidden = first <= 1 && !more
    previous.disabled = first <= 1
    next.disabled = !more
    say(rows, last < first ? 'No more' : `${number(first)} to ${number(last)}${total ? ` of ${number(total)}` : ''}`)
  }
}
