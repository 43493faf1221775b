// A view is what the user has chosen on a page. It is in the URL, so that reload, Back and a copied link show the same.
// Typed text may be a secret, so the URL and the tab's history get what the server returns for it: its stored form.

/** @typedef {Record<string, string>} View */

/** @type {Record<string, Map<string, string>>} the link of each text, by the field that it was typed into */
const links = { find: new Map(), ask: new Map() }
/** @type {View | null} */
let shown = null

/**
 * currentView returns the view of the URL. Its texts stay there until the server has answered for them.
 * @type {() => View}
 */
export function currentView() {
  shown = history.state ?? Object.fromEntries(new URLSearchParams(location.search))
  for (const [name, known] of Object.entries(links)) if (!known.has(shown[name])) known.set(shown[name], shown[name])
  return shown
}

/** @type {(view: View) => View} */
const withLinks = view =>
  Object.fromEntries(Object.entries(view).map(([name, value]) => [name, Object.hasOwn(links, name) ? links[name].get(value) ?? '' : value]))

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
  const isSame = JSON.stringify(view) === JSON.stringify(shown), kept = withLinks(view)
  shown = view
  if (isSame && urlOf(kept) === location.pathname + location.search) return
  history[isStep && !isSame ? 'pushState' : 'replaceState'](kept, '', urlOf(kept))
}

/**
 * setLink takes what the server lets the URL keep of the text in a field. That can be nothing.
 * @type {(field: 'find' | 'ask', text: string | undefined, link: string | undefined) => void}
 */
export function setLink(field, text, link = '') {
  if (!text || links[field].get(text) === link) return
  links[field].set(text, link)
  if (shown) keepView(shown, false)
}
