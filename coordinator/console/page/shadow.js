// The banner that names the domains which are in shadow mode (dry run).

import { $, list, say } from './dom.js'

/**
 * showShadow shows or hides the banner.
 * @param {{ name: string, shadow_domains?: string[] }[]} regions
 * @returns {void}
 */
export function showShadow(regions) {
  const domains = [...new Set(regions.flatMap(r => r.shadow_domains ?? []))].sort()
  const places = domains.map(domain => {
    const names = regions.filter(r => r.shadow_domains?.includes(domain)).map(r => r.name)
    return `for ${domain} in ${list(names)}`
  })
  $('shadow').hidden = !places.length
  say($('shadow'), places.length ? `Shadow mode is on ${places.join('; ')}. Limits and bans deny nobody there.` : '')
}
