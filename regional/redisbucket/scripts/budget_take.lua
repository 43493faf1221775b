-- Serves requests on budgets, one after the other. Each charges all its asks or none (R1, R2, R5).
-- KEYS: state; then for each line its four keys, and the hints of its budgets.
-- ARGV: four lists, each but the last after its length:
--   the fields of the defaults;
--   terms: the number of a default, cost, need, most, chosen, expires, limit;
--   lines: the number of its budgets, and their keys;
--   runs: how many equal requests, how many asks, and for each ask the numbers of its budget and its
--     terms. A run of 0 requests is judged and not charged. In a run of several, each ask has
--     0 <= cost <= need, need > 0 and a budget of its own.
-- Reply: for each run how many of its requests are admitted, always the first ones, and for each ask
--   the verdict of the first request. Then for each budget whose hint has a customer's terms: its
--   number, own, limit, burst, balance, anchor.

-- The places in a verdict, and its length. FITS and CROWDED hold 1 or 0.
local FITS, CROWDED, LOST, ALLOWANCE, ROOM, USED, UNCHARGED, AGE, LASTS, NEXT = 1, 2, 3, 4, 5, 6, 7, 8, 9, 10
local VERDICT = 10
local NOTHING_LOST, ENTRY_LOST, LINE_LOST = 0, 1, 2 -- what could not be read
local MAX_OPEN, MAX_OPEN_KNOWN = 16384, 65536 -- as in package budget
local now, defaults = clock(), ARGV[1] + 0
local budgets, customers = {}, false

-- The terms at the end of a hint; nothing if they cannot be read.
local function readCustomer(text)
  local own, limit, burst, balance, anchor = match(text, '^ ([01]) (%d+) (%d+) (%d+) (%d+)$')
  return own and {
    own = own == '1', limit = min(limit + 0, MAX), burst = min(burst + 0, MAX), balance = min(balance + 0, MAX), anchor = min(anchor + 0, MAX),
  }
end

-- By how much a customer's terms raise a limit: Terms.Total, less the limit.
local function raise(customer, limit)
  return add(customer.own and customer.burst or limit, customer.balance) - limit
end

-- Adds to a budget what its hint says now. One that cannot be read counts as missing.
local function readHint(budget, key, era)
  local text = redis.pcall('GET', key)
  if type(text) ~= 'string' then return end
  local of, used, lasts, falls, at, rest = match(text, '^(%d+) (%d+) (%d+) (%d+) (%d+)(.*)')
  if of ~= era then return end
  used, lasts, falls = min(used + 0, MAX), min(lasts + 0, MAX), min(falls + 0, MAX)
  local age = max(0, now - at)
  if rest ~= '' then
    budget.customer = readCustomer(rest)
    if not budget.customer then return end
    budget.known, budget.age, customers = true, age, true
  end
  if age >= lasts then return end
  budget.known, budget.age, budget.lasts = true, age, lasts - age
  if falls == 0 then
    budget.booked = math.ceil(used * (lasts - age) / lasts)
  else
    budget.booked, budget.next = used, falls - age
  end
end

-- Reads the line at KEYS[k], and its budgets with the keys ARGV[from..to], which follow budgets[before].
local function read(k, from, to, before)
  local head = call('HMGET', KEYS[k], 'turn', 'sealed', 'era', 'exceptions', unpack(ARGV, 2, 1 + defaults))
  local turn, batch, era, exceptions = unpack(head, 1, 4)
  local allowances = {} -- by the number of the default
  for i = 1, defaults do allowances[i] = amount(head[4 + i]) end
  local openKey, sealedKey = turned(k, turn)
  local open = call('HMGET', openKey, '#count', '#places', unpack(ARGV, from, to))
  local sealed = batch and batch ~= '0' and call('HMGET', sealedKey, unpack(ARGV, from, to))
  local line = { open = openKey, allowances = allowances, count = amount(open[1]), places = amount(open[2]), changed = {} }
  for i = 1, to - from + 1 do
    local key = ARGV[from + i - 1]
    local net, load, at = readEntry(open[2 + i])
    local budget = { line = line, key = key, net = net, load = load, at = at, booked = 0, age = 0, lasts = 0, next = 0 }
    if open[2 + i] and not at then budget.lost = true end
    if sealed and sealed[i] then net, budget.sealedLoad, budget.sealedAt = readEntry(sealed[i]) end
    if exceptions and exceptions ~= '0' then
      local score = call('ZADD', KEYS[k + 3], 'XX', 'INCR', '0', key) -- ZSCORE, without the right to it
      if score then budget.exception, budget.known = amount(score), true end
    end
    readHint(budget, KEYS[k + 3 + i], era or '0')
    budgets[before + i] = budget
  end
  return line
end

local a, allTerms, lines = 2 + defaults, {}, {}
for i = 1, ARGV[a] + 0 do
  local default, cost, need, most, chosen, expires, limit = unpack(ARGV, a + 1, a + 7)
  allTerms[i] = { default = default + 0, cost = cost + 0, need = need + 0, most = most + 0, chosen = chosen, expires = expires + 0, limit = limit }
  a = a + 7
end
local k = 2
a = a + 2
for i = 1, ARGV[a - 1] + 0 do
  local n = ARGV[a] + 0
  lines[i] = readLine(read, k, a + 1, a + n, #budgets)
  k, a = k + 4 + n, a + 1 + n
end

local reply = { 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0 } -- room for one run of one ask

-- Writes the verdict before the charge after reply[v]. It returns how many such asks fit, at most n.
local function judge(budget, terms, v, n)
  local line, cost, need = budget.line, terms.cost, terms.need
  local allowance = budget.exception or line.allowances[terms.default]
  local load = loadAt(budget.load, budget.at, now, terms.expires)
  if budget.sealedLoad then load = add(load, loadAt(budget.sealedLoad, budget.sealedAt, now, terms.expires)) end
  local room = allowance - load
  local crowded = cost ~= 0 and not budget.at and line.places >= (budget.known and MAX_OPEN_KNOWN or MAX_OPEN)
  local fits = need == 0 or not crowded and add(budget.earlier, need) <= room
  budget.earlier = add(budget.earlier, max(0, cost))
  reply[v + FITS], reply[v + CROWDED] = fits and 1 or 0, crowded and 1 or 0
  reply[v + LOST] = line.lost and LINE_LOST or budget.lost and ENTRY_LOST or NOTHING_LOST
  reply[v + ALLOWANCE], reply[v + ROOM], reply[v + USED], reply[v + UNCHARGED] = allowance, room, add(load, budget.booked), 0
  reply[v + AGE], reply[v + LASTS], reply[v + NEXT] = budget.age, budget.lasts, budget.next
  if not fits then return 0 end
  if n > 1 and cost > 0 then return min(n, floor((room - need) / cost) + 1) end
  return n
end

-- Charges an ask n times, and brings the verdict after reply[v] up to date with the first of them.
local function admit(budget, terms, v, n)
  local cost = terms.cost
  if reply[v + CROWDED] == 1 then
    cost = 0
  elseif terms.need == 0 then
    local most = budget.customer and add(terms.most, raise(budget.customer, terms.limit + 0)) or terms.most
    cost = min(cost, max(0, most - add(reply[v + USED], budget.change)))
  end
  if cost ~= 0 then
    budget.change = budget.change + charge(budget.line, budget, cost * n, terms.chosen, now, terms.expires) - cost * (n - 1)
  end
  reply[v + ROOM], reply[v + USED] = add(reply[v + ROOM], -budget.change), add(reply[v + USED], budget.change)
  reply[v + UNCHARGED] = math.abs(terms.cost - cost)
end

local r, words, asked, termsOf = 1, #ARGV, {}, {}
while a <= words do
  local admitted, asks = ARGV[a] + 0, ARGV[a + 1] + 0
  for i = 1, asks do
    local budget = budgets[ARGV[a + 2 * i] + 0]
    -- What the request's earlier asks for this budget cost, and by how much they have changed its load.
    budget.earlier, budget.change = 0, 0
    asked[i], termsOf[i] = budget, allTerms[ARGV[a + 2 * i + 1] + 0]
  end
  reply[r] = 0
  for i = 1, asks do admitted = judge(asked[i], termsOf[i], r + (i - 1) * VERDICT, admitted) end
  if admitted > 0 then
    reply[r] = admitted
    for i = 1, asks do admit(asked[i], termsOf[i], r + (i - 1) * VERDICT, admitted) end
  end
  a, r = a + 2 + 2 * asks, r + 1 + asks * VERDICT
end
for number = 1, customers and #budgets or 0 do
  local customer = budgets[number].customer
  if customer then
    reply[r], reply[r + 1], reply[r + 2] = number, customer.own and 1 or 0, customer.limit
    reply[r + 3], reply[r + 4], reply[r + 5] = customer.burst, customer.balance, customer.anchor
    r = r + 6
  end
end
-- All results are computed. From here on, only the server can fail.
for _, line in ipairs(lines) do writeOpen(line) end
return reply
