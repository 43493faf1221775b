// A view is what the user has chosen on a page. It is in the URL, so that reload, Back and a copied link show the same.
// Typed text may be a secret, so it enters the URL only once the server has allowed that. Until then, only this tab's
// history entry has it.

/** @typedef {Record<string, string>} View */

const typedFields = ['find', 'ask']
const allowed = new Set()

/** @type {() => View} */
export function currentView() {
  const inURL = Object.fromEntries(new URLSearchParams(location.search))
  for (const name of typedFields) allowed.add(inURL[name])
  return history.state ?? inURL
}

/**
 * urlOf leaves out the cursors of pages, which mean nothing once the list has changed.
 * @type {(view: View) => string}
 */
function urlOf(view) {
  const isShared = ([name, value]) => value && name !== 'pages' && (!typedFields.includes(name) || allowed.has(value))
  const query = String(new URLSearchParams(Object.entries(view).filter(isShared)))
  return location.pathname + (query && '?' + query)
}

/**
 * keepView records a view, as a new step for Back or in place of the present one.
 * @type {(view: View, isStep: boolean) => void}
 */
export function keepView(view, isStep) {
  const isSame = JSON.stringify(view) === JSON.stringify(history.state)
  if (isSame && urlOf(view) === location.pathname + location.search) return
  history[isStep && !isSame ? 'pushState' : 'replaceState'](view, '', urlOf(view))
}

/**
 * allowInURL takes the server's word that a text is no secret.
 * @type {(text: string) => void}
 */
export function allowInURL(text) {
  if (!text || allowed.has(text)) return
  allowed.add(text)
  if (history.state) keepView(history.state, false)
}
