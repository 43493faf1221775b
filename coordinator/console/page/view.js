// A view is what the user has chosen on a page. It is in the URL, so that reload, Back and a copied link show the same.
// Typed text may be a secret, so it enters the URL and the tab's history only once the server has allowed that.

/** @typedef {Record<string, string>} View */

const typedFields = ['find', 'ask']
const allowed = new Set()
/** @type {View | null} */
let shown = null

/** @type {() => View} */
export function currentView() {
  shown = history.state ?? Object.fromEntries(new URLSearchParams(location.search))
  for (const name of typedFields) allowed.add(shown[name])
  return shown
}

/** @type {(view: View) => View} */
const withoutSecrets = view =>
  Object.fromEntries(Object.entries(view).filter(([name, value]) => !typedFields.includes(name) || allowed.has(value)))

/**
 * urlOf leaves out the cursors of pages, which mean nothing once the list has changed.
 * @type {(view: View) => string}
 */
function urlOf(view) {
  const query = String(new URLSearchParams(Object.entries(view).filter(([name, value]) => value && name !== 'pages')))
  return location.pathname + (query && '?' + query)
}

/**
 * keepView records a view, as a new step for Back or in place of the present one.
 * @type {(view: View, isStep: boolean) => void}
 */
export function keepView(view, isStep) {
  const isSame = JSON.stringify(view) === JSON.stringify(shown), kept = withoutSecrets(view)
  shown = view
  if (isSame && urlOf(kept) === location.pathname + location.search) return
  history[isStep && !isSame ? 'pushState' : 'replaceState'](kept, '', urlOf(kept))
}

/**
 * allowInURL takes the server's word that a text is no secret.
 * @type {(text: string) => void}
 */
export function allowInURL(text) {
  if (!text || allowed.has(text)) return
  allowed.add(text)
  if (shown) keepView(shown, false)
}
