// Small helpers. Nothing here turns text into markup.

export const $ = id => document.getElementById(id)

const make = (element, attributes, children) => {
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value)
  element.append(...children)
  return element
}

// html('li', { class: 'on' }, 'text', element) makes an element.
export const html = (tag, attributes = {}, ...children) => make(document.createElement(tag), attributes, children)
export const svg = (tag, attributes = {}, ...children) =>
  make(document.createElementNS('http://www.w3.org/2000/svg', tag), attributes, children)

// say changes a text only if it is another one.
export function say(element, text) { if (element.textContent !== text) element.textContent = text }

// fill gives an element one child for each item. A child stays while its item has the same key, so that the
// focus and the pointer keep their place.
export function fill(element, items, key, create, update = () => {}) {
  const old = new Map([...element.children].map(child => [child.key, child]))
  const children = items.map(item => {
    const child = old.get(key(item)) ?? Object.assign(create(item), { key: key(item) })
    update(child, item)
    return child
  })
  for (const child of [...element.childNodes]) if (!children.includes(child)) child.remove()
  children.forEach((child, i) => { if (child !== element.children[i]) element.insertBefore(child, element.children[i] ?? null) })
}

// lines shows a list. Only items that have changed are made anew, so that text can be selected.
export const lines = (id, items, create) =>
  fill($(id), items.map((item, i) => ({ item, key: i + JSON.stringify(item) })), x => x.key, x => create(x.item))

// get asks the server of the page, which also serves this file. A search text may be a secret, and so may the
// keys of a link that a person has written, so they stay out of the URL.
export async function get(path, query = {}) {
  const form = new URLSearchParams(query), signal = AbortSignal.timeout(8000)
  const answer = form.get('find') || [...form.keys()].some(name => name.startsWith('key.'))
    ? await fetch(new URL(path, import.meta.url), { method: 'POST', body: form, signal })
    : await fetch(new URL(path + '?' + form, import.meta.url), { signal })
  if (!answer.ok) throw Object.assign(new Error(await answer.text()), { status: answer.status })
  return answer.json()
}

// failed is what the server of the page would say of a question that has not reached it.
export const failed = error => ({ problem: error.message, cause: 'The console server is unreachable.' })

// showError keeps the text of an error behind "Technical details", and hides those without one.
export function showError(text) {
  $('error').hidden = !text
  say($('error-text'), text ?? '')
}

// linkTo lets a link lead to a customer's page, and hides it without one.
export function linkTo(link, query) {
  link.hidden = !query
  if (query) link.href = new URL('customer?' + query, import.meta.url)
}

const format = new Intl.NumberFormat('en', { maximumFractionDigits: 0 })
const fine = new Intl.NumberFormat('en', { maximumSignificantDigits: 2 })
export const number = n => format.format(n)
// calm is a number that changes every second.
export const calm = n => n >= 100 ? number(n - n % 10) : n >= 20 ? number(n - n % 5) : n >= 1 || n < 0.05 ? number(n) : fine.format(n)
// share is a part of a limit. It is rounded down, so that the shares never add up to more than the limit.
export function share(n) {
  const tenths = Math.floor(n * 10 + 1e-3) / 10
  return tenths >= 100 ? calm(tenths) : String(tenths >= 20 ? Math.floor(tenths) : tenths)
}
export const sum = list => list.reduce((a, b) => a + b, 0)
export const list = names => names.length < 2 ? names.join() : names.slice(0, -1).join(', ') + ' and ' + names.at(-1)
export const every = (amount, unit) => /^\d/.test(unit) ? `${number(amount)} in ${unit}` : `${number(amount)} ${unit === 'hour' ? 'an' : 'a'} ${unit}`

export const quiet = matchMedia('(prefers-reduced-motion: reduce)')
