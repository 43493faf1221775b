import { html, number, say } from './dom.js'

// pager adds Previous and Next buttons to an element, which call turn with -1 or 1. It returns a function that displays
// the current row range (1-based), and whether more rows follow.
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
    const focused = document.activeElement
    element.hidden = first <= 1 && !more
    previous.disabled = first <= 1
    next.disabled = !more
    // A disabled button loses the focus, and the keyboard would start again at the top of the page.
    if (focused === next && next.disabled) previous.focus()
    if (focused === previous && previous.disabled) next.focus()
    say(rows, last < first ? 'No more' : `${number(first)} to ${number(last)}${total ? ` of ${number(total)}` : ''}`)
  }
}
