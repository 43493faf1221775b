import { $, calm, fill, html, number, quiet, say, share, sum, svg } from './dom.js'
import { requestRate } from './traffic.js'
import { absent, says } from './words.js'

// steps are the colours for so many parts.
const steps = [[], [3], [2, 4], [1, 3, 5], [1, 2, 4, 5], [1, 2, 3, 4, 5]]
const most = 5

// group returns the regions of the chart: if there are many, those that are cut off, the largest ones, and the others together.
export function group(regions) {
  if (regions.length <= most) return regions
  const bySize = (a, b) => absent(b) - absent(a) || b.part - a.part || requestRate(b, 60) - requestRate(a, 60)
  const large = [...regions].sort(bySize).slice(0, most - 1), rest = regions.filter(r => !large.includes(r))
  const total = name => sum(rest.map(r => r[name]))
  const lists = name => rest[0][name].map((_, i) => sum(rest.map(r => r[name][i])))
  return [...regions.filter(r => large.includes(r)), {
    name: `${rest.length} others`, joined: true, cut: false, part: total('part'), own: total('own'), admitted: lists('admitted'), denied: lists('denied'),
    was_away: rest[0].was_away.map(() => 0), away: 0, keeps: 0, heard: Math.min(...rest.map(r => r.heard ?? 0)), others: true,
  }]
}

// unitOf says how the chart counts: by the minute if the limit does.
export const unitOf = limit => limit.seconds === 60 ? { scale: 60, text: '/min', smooth: 60 } : { scale: 1, text: '/s', smooth: Math.max(5, limit.seconds) }

let limit, regions, unit, shown = { names: [], seconds: [] }, box = {}, colours = []

const sliding = limit => limit.algorithm === 'sliding_window_log'

// ceiling is what can be admitted at most, on average over the time that the chart averages.
export const ceiling = (limit, unit) => limit.traffic ? Infinity : limit.rate + (sliding(limit) ? 0 : limit.burst / unit.smooth)

// draw shows a limit. shown has the seconds of the chart, and fresh is how many of them are new.
export function draw(state, its, seconds, fresh) {
  limit = state.limit; regions = state.regions; unit = its
  colours = steps[regions.length]
  shown = { names: regions.map(r => r.name), seconds }
  $('view').classList.toggle('tall', regions.length > 3)
  $('view').classList.toggle('traffic', !!limit.traffic)
  $('parts').setAttribute('aria-label', limit.traffic ? 'Requests by region' : 'Share of the limit')
  measure()
  drawChart(fresh)
  drawParts()
  const now = seconds.at(-1), unknown = now.away.some(Boolean) || regions.some(absent)
  say($('admitted-is'), unknown ? `Admitted, at ${limit.traffic ? 'least' : 'most'}` : 'Admitted')
  say($('denied-is'), (unknown ? 'Denied, at least' : 'Denied') + (limit.shadow ? ' (shadow)' : ''))
  $('legend-cut').hidden = !unknown || !!limit.traffic
  $('legend-sum').hidden = unit.scale === 1
  say($('admitted'), calm(sum(now.admitted) * unit.scale))
  say($('denied'), calm(now.denied * unit.scale))
  for (const e of document.querySelectorAll('.unit')) say(e, unit.text)
}

export const width = () => $('plot').clientWidth < 620 || unit?.scale > 1 ? 60 : 118

// measure sets the scale. The line is the limit, and moves down to make room for a peak of up to twice the limit.
// For a higher peak, the scale above the line is smaller. Without a limit, the peak stands at the line's height.
function measure() {
  const w = $('plot').clientWidth, h = $('plot').clientHeight
  const seconds = width(), roof = 26, highest = h * .33, floor = h - 24
  const peak = Math.max(...shown.seconds.slice(-seconds - 6).map(u => sum(u.admitted) + u.denied))
  const full = limit.rate || Math.max(2, 2 * Math.ceil(peak / 2))
  const below = Math.min((floor - highest) / full, (floor - roof) / Math.min(peak, 2 * full))
  const line = floor - full * below
  const above = Math.min(below, (line - roof) / Math.max(peak - full, 1e-9))
  const y = v => line - (v - full) * (v > full ? above : below)
  box = { w, seconds, line, floor, full, step: w / seconds, y }
  const rate = full * unit.scale
  const top = limit.rate ? [line, `Limit\n${number(rate)}${unit.text}`, 'line'] : [line, number(rate) + unit.text]
  const marks = [top, [y(full / 2), rate < 100 ? String(Math.round(rate * 5) / 10) : number(rate / 2)], [floor, '0']]
  if (line - y(peak) > 28) marks.unshift([y(peak), calm(peak * unit.scale)])
  fill($('scale'), marks, m => m[1], ([, text, c = '']) => html('span', { class: c }, text), (span, [y]) => { span.style.top = y + 'px' })
  $('parts').style.top = highest + 'px'
  drawBreak(below / above)
  // A burst or a new window lets admitted requests pass the line for a moment.
  const atOnce = ceiling(limit, unit) < limit.rate * 1.03 ? '' : limit.algorithm === 'fixed_window' ? `, resets every ${limit.every}` : `; peaks above it spend the burst of ${number(limit.burst)}`
  $('legend-limit').hidden = !limit.rate
  say($('legend-limit'), `Limit ${number(rate)}${unit.text}${atOnce}`)
  say($('ago'), seconds === 60 ? '1 minute ago' : '2 minutes ago')
}

// drawBreak cuts the chart just above the limit, if the scale is smaller from there on.
function drawBreak(factor) {
  const isBroken = factor > 1.01
  $('break').style.display = isBroken ? '' : 'none'
  $('legend-break').hidden = !isBroken
  say($('legend-break'), `Above the zigzag, the scale is ${factor < 10 ? factor.toFixed(1) : number(factor)} times smaller.`)
  const zigzag = y => Array.from({ length: Math.ceil(box.w / 12) + 1 }, (_, i) => [12 * i, y + (i % 2 ? 3 : -3)])
  $('break').replaceChildren(svg('path', { d: path([...zigzag(box.line - 12), ...zigzag(box.line - 22).reverse()]) }))
}

const path = points => 'M' + points.map(p => p[0].toFixed(1) + ' ' + p[1].toFixed(1)).join('L')

// The chart is drawn once a second, a little wider than one sees, and glides without being drawn again.
function drawChart(fresh) {
  const { w, seconds, step, line, floor, y } = box, extra = Math.min(Math.max(fresh, 1), 5) * step
  const past = shown.seconds.slice(-seconds - 6), x = i => w + extra - (past.length - 1 - i) * step
  const parts = [svg('path', { class: 'grid', d: `M0 ${y(box.full / 2)}H${w + extra}M0 ${floor}H${w + extra}` })]

  // The regions, one on the other, the last of the list at the bottom.
  const stack = (u, i) => y(sum(u.admitted.slice(i)))
  regions.forEach((_, i) => {
    for (let from = 0; from < past.length - 1;) {
      const cut = past[from].away[i]
      let to = from + 1
      while (to < past.length - 1 && past[to].away[i] === cut) to++
      const edge = i => past.slice(from, to + 1).map((u, k) => [x(from + k), stack(u, i)])
      const now = to === past.length - 1 && regions[i].away > 0
      const look = !cut ? { class: 'part-' + colours[i] } : now ? { class: 'is-cut', fill: 'url(#cut)' } : { fill: `url(#was-${colours[i]})` }
      parts.push(svg('path', { ...look, d: path([...edge(i), ...edge(i + 1).reverse()]) + 'Z' }))
      from = to
    }
    if (i) parts.push(svg('path', { class: 'between', d: path(past.map((u, k) => [x(k), stack(u, i)])) }))
  })

  // What is denied lies on what is admitted, so the upper edge is what requests have asked for.
  const admitted = past.map((u, k) => [x(k), stack(u, 0)]), asked = past.map((u, k) => [x(k), y(sum(u.admitted) + u.denied)])
  parts.push(svg('path', { class: 'over', fill: 'url(#over)', d: path([...asked, ...[...admitted].reverse()]) + 'Z' }),
    svg('path', { class: 'over-edge', d: path(asked) }), svg('path', { class: 'sum-edge', d: path(admitted) }),
    svg('path', { class: limit.rate ? 'most' : 'grid', d: `M0 ${line}H${w + extra}` }))

  // Names of events stand left of their lines, or right of them at the left edge. Where two would touch, the later one goes
  // a row down. If there are too many, some lines have no name. The lines are drawn first, so that no name is crossed out.
  const ends = [], lines = [], texts = []
  past.forEach((u, k) => u.events.forEach(text => {
    const wide = 12 + text.length * 6.5, right = x(k) - wide < extra, from = right ? x(k) : x(k) - wide
    const row = [0, 1, 2].find(r => !(ends[r] > from))
    lines.push(svg('path', { d: `M${x(k)} 4V${floor}` }))
    if (row === undefined || x(k) < extra) return
    ends[row] = from + wide
    texts.push(svg('text', { x: x(k) + (right ? 6 : -6), y: 13 + row * 16, 'text-anchor': right ? 'start' : 'end' }, text))
  }))
  parts.push(svg('g', { class: 'mark' }, ...lines, ...texts))
  const chart = $('chart')
  chart.style.width = w + extra + 'px'
  chart.replaceChildren(...parts)
  const end = `translateX(${-extra}px)`
  for (const a of chart.getAnimations()) a.cancel()
  chart.style.transform = end
  if (!quiet.matches && fresh > 0) chart.animate([{ transform: 'none' }, { transform: end }], { duration: 1000 })
  if (cross !== null) point(cross)
}

// The column is the limit or the traffic, divided. It moves to its new division within a second.
let parts = [], moving
function drawParts() {
  fill($('parts'), [{ name: '', rest: true }, ...regions], r => r.name, r => html('li', {}, html('b', { title: r.name }, r.rest ? 'Free' : r.name),
    html('div', { class: 'num' }, html('b'), html('span')), ...(r.rest ? [] : [html('div', { class: 'says' })])))
  const goal = regions.map(r => limit.traffic ? requestRate(r, unit.smooth) : r.part)
  const from = parts.length === goal.length ? parts : goal, start = performance.now(), now = shown.seconds.at(-1)
  cancelAnimationFrame(moving)
  const frame = time => {
    const p = quiet.matches ? 1 : Math.min(1, Math.max(0, (time - start) / 800)), eased = 1 - (1 - p) ** 3
    parts = goal.map((g, i) => from[i] + (g - from[i]) * eased)
    drawSplit()
    if (p < 1) moving = requestAnimationFrame(frame)
  }
  const rows = [...$('parts').children], tell = (row, n) => {
    say(row.querySelector('.num b'), (limit.traffic ? calm : share)(Math.max(0, n * unit.scale)))
    say(row.querySelector('.num span'), unit.text)
  }
  rows[0].className = 'rest'
  tell(rows[0], limit.rate - sum(goal))
  regions.forEach((r, i) => {
    rows[i + 1].className = r.away ? 'cut' : 'c' + colours[i]
    tell(rows[i + 1], goal[i])
    say(rows[i + 1].querySelector('.says'), says(r, unit.scale > 1 ? now.admitted[i] : sum(r.admitted.slice(-2)) / 2, sum(r.denied.slice(-unit.smooth)) / unit.smooth, unit))
  })
  frame(start)
}

function drawSplit() {
  if (!$('split').parentNode.clientWidth) return // a text has taken the chart's place
  const y = v => box.floor - v * (box.floor - box.line) / box.full, wide = $('split').parentNode.clientWidth, ribbons = wide > 40, col = ribbons ? 30 : wide - 6, all = []
  let top = y(box.full)
  const free = y(sum(parts)) - top
  if (free > 5 && !limit.traffic) all.push(svg('rect', { class: 'free', x: 6.5, y: top + 1, width: col - 1, height: free - 3, rx: 2 }))
  top += Math.max(free, 0)
  const fit = Math.min(1, box.full / Math.max(sum(parts), 1e-9)) // a region that is away may still use the old, higher limit
  regions.forEach((r, i) => {
    const height = parts[i] * fit * (y(0) - y(1)), look = r.away ? { class: 'cut', fill: 'url(#cut)' } : { class: 'part-' + colours[i] }
    all.push(svg('rect', { ...look, x: 6, y: top + 1, width: col, height: Math.max(1, height - 2), rx: 2 }))
    if (ribbons) {
      const row = $('parts').children[i + 1], a = $('parts').offsetTop + row.offsetTop, b = a + row.offsetHeight
      const x = col + 8, m = (x + wide) / 2, from = top + 1, to = top + Math.max(2, height - 1)
      all.push(svg('path', { ...look, class: look.class + ' ribbon', d: `M${x} ${from}C${m} ${from} ${m} ${a} ${wide} ${a}V${b}C${m} ${b} ${m} ${to} ${x} ${to}Z` }))
    }
    top += height
  })
  if (!limit.traffic) all.push(svg('path', { class: 'most', d: `M0 ${box.line}H${col + 8}` }))
  $('split').replaceChildren(...all)
}

// One second of the chart, by pointer or arrow keys.
let cross = null
function point(ago) {
  const hide = ago === null || !shown.seconds.length
  cross = hide ? null : Math.max(0, Math.min(box.seconds, shown.seconds.length - 1, ago))
  $('tip').hidden = $('cross').hidden = hide
  if (hide) return
  const u = shown.seconds.at(-1 - cross), x = box.w - cross * box.step, per = n => calm(n * unit.scale) + unit.text
  const denied = (u.away.some(Boolean) ? 'at least ' : '') + per(u.denied)
  $('cross').style.left = x + 'px'
  $('tip').style.left = Math.max(0, x > box.w / 2 ? x - 222 : x + 12) + 'px'
  const row = (a, b, c = '') => html('div', { class: c }, html('span', {}, a), html('span', {}, b))
  $('tip').replaceChildren(row(cross ? cross + ' s ago' : 'Now', '', 'soft'),
    ...regions.map((r, i) => row(r.name, u.away[i] && limit.traffic ? 'unknown' : (u.away[i] ? 'up to ' : '') + per(u.admitted[i]))),
    row('Together', per(sum(u.admitted)), 'sum'), row('Denied', denied))
  $('plot').setAttribute('aria-valuenow', -cross)
  $('plot').setAttribute('aria-valuetext', `${cross ? cross + ' s ago' : 'now'}: ${per(sum(u.admitted))} admitted, ${denied} denied`)
}

$('plot').onpointermove = e => point(Math.round((box.w - (e.clientX - $('plot').getBoundingClientRect().left)) / box.step))
$('plot').onpointerleave = $('plot').onblur = () => point(null)
$('plot').onkeydown = e => {
  const by = { ArrowLeft: 1, ArrowRight: -1, PageUp: 10, PageDown: -10, Escape: null }[e.key]
  if (by === undefined) return
  e.preventDefault()
  point(by === null ? null : (cross ?? 0) + (cross === null ? 0 : by))
}
new ResizeObserver(() => { if (limit && shown.seconds.length) { measure(); drawChart(0); drawSplit() } }).observe($('plot'))
