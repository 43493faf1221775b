-- The budgets of a call (R1, R2, R5). This file reads them. The script that follows serves sets of equal
-- requests, and calls judgeBudgets and chargeBudgets for each set, and saveBudgets at its end.
--
-- Its words follow those of that script:
-- KEYS: the receipt (stray.go); then for each line its four keys, and the hints of its budgets.
-- ARGV: the place of the receipt in KEYS, the number of the call, the lifetime of a receipt; then three
--   lists, each after its length:
--     the fields of the defaults;
--     terms: the number of a default, cost, need (-1 for a meter), most, chosen, expires, limit, aside;
--     lines: the number of its budgets, and their keys;
--   then for each set how many asks it has, and for each ask the numbers of its budget and its terms;
--   at last the place of the last word of the other script.
--   In a set of several requests, each ask has 0 <= cost <= need, need > 0 and a budget of its own.
-- The verdict on an ask is that of the set's first request: flags, allowance, room, used, uncharged,
-- age, lasts, next. With HAS_TERMS, a customer's terms follow: own, limit, burst, balance, anchor,
-- and the start and the end of their period.
local lastSet = ARGV[#ARGV] + 0
local receipt = ARGV[lastSet + 1] + 0
if redis.pcall('GET', KEYS[receipt]) == 'void' then return { 0 } end

local judgeBudgets, chargeBudgets, saveBudgets
do
  local FITS, CROWDED, UNREADY, ENTRY_LOST, LINE_LOST, HAS_TERMS = 1, 2, 4, 8, 16, 32
  local MAX_OPEN, MAX_OPEN_KNOWN = 16384, 65536 -- as in package budget
  local OWN, BURST, BALANCE = 1, 3, 4 -- places in a customer's terms
  local firstDefault = lastSet + 5
  local lastDefault = firstDefault + ARGV[lastSet + 4] - 1
  local budgets, lines = {}, {}

  local function capped(text)
    local n = text + 0
    return n < MAX and n or MAX
  end

  -- The terms at the end of a hint; nothing if they cannot be read.
  local function readCustomer(text)
    local own, limit, burst, balance, anchor, from, to = match(text, '^ ([01]) (%d+) (%d+) (%d+) (%d+) ?(%d*) ?(%d*)$')
    if not own then return end
    if to == '' then from, to = 0, 0 end
    return { own + 0, capped(limit), capped(burst), capped(balance), capped(anchor), capped(from), capped(to) }
  end

  -- By how much a customer's terms raise a limit: Terms.Total, less the limit.
  local function raise(customer, limit)
    return add(customer[OWN] == 1 and customer[BURST] or limit, customer[BALANCE]) - limit
  end

  -- Adds to a budget what its hint says now. One that cannot be read counts as missing.
  local function readHint(budget, key, era)
    local text = redis.pcall('GET', key)
    if type(text) ~= 'string' then return end
    local of, used, lasts, falls, at, rest = match(text, '^(%d+) (%d+) (%d+) (%d+) (%d+)(.*)')
    if of ~= era then return end
    local age = max(0, now - at)
    if rest ~= '' then
      budget.customer = readCustomer(rest)
      if not budget.customer then return end
      budget.age = age
    end
    local whole = capped(lasts)
    if age >= whole then return end
    budget.age = age
    budget.lasts = whole - age
    if falls == '0' then
      budget.booked = ceil(capped(used) * (whole - age) / whole)
    else
      budget.booked = capped(used)
      budget.next = (falls == lasts and whole or capped(falls)) - age
    end
  end

  -- Reads the line at KEYS[k], and its budgets with the keys ARGV[from..to], which follow budgets[before].
  local function read(k, from, to, before)
    local head = call('HMGET', KEYS[k], 'turn', 'sealed', 'era', 'exceptions', 'last', unpack(ARGV, firstDefault, lastDefault))
    local batch, era, exceptions, last = head[2], head[3] or '0', head[4], head[5]
    for i = 6, #head do head[i] = amount(head[i]) end
    local openKey, sealedKey = turned(k, head[1])
    local open = call('HMGET', openKey, '#count', '#places', unpack(ARGV, from, to))
    local sealed = batch and batch ~= '0' and call('HMGET', sealedKey, unpack(ARGV, from, to))
    local line = {
      open = openKey, head = head, count = amount(open[1]), places = amount(open[2]),
      ready = last and last ~= '0', changed = false, lost = false,
    }
    local onDefault = false -- whether some key has no exception
    for i = 1, to - from + 1 do
      local key = ARGV[from + i - 1]
      local net, load, at = readEntry(open[2 + i])
      -- A table that gets more fields later is copied, so this one has those of the usual case.
      local budget = {
        line = line, key = key, net = net, load = load, at = at, chosen = false, number = false, changedBefore = false,
        booked = 0, age = false, lasts = 0, next = 0, exception = false, customer = false, earlier = 0, change = 0,
      }
      if open[2 + i] and not at then budget.lost = true end
      if sealed and sealed[i] then net, budget.sealedLoad, budget.sealedAt = readEntry(sealed[i]) end
      if exceptions and exceptions ~= '0' then
        local score = call('ZADD', KEYS[k + 3], 'XX', 'INCR', '0', key) -- ZSCORE, without the right to it
        if score then budget.exception = amount(score) else onDefault = true end
      end
      readHint(budget, KEYS[k + 3 + i], era)
      budgets[before + i] = budget
    end
    if onDefault and lacksExceptions(k, int(amount(exceptions))) then line.ready = false end
    return line
  end

  local a, allTerms = lastDefault + 1, {}
  for i = 1, ARGV[a] + 0 do
    local default, cost, need, most, chosen, expires, limit, aside = unpack(ARGV, a + 1, a + 8)
    allTerms[i] = {
      default = 5 + default, cost = cost + 0, need = need + 0, most = most, chosen = chosen,
      expires = expires + 0, limit = limit, aside = aside + 0,
    }
    a = a + 8
  end
  local k, count = receipt + 1, 0
  a = a + 2
  for i = 1, ARGV[a - 1] + 0 do
    local n = ARGV[a] + 0
    lines[i] = readLine(read, k, a + 1, a + n, count)
    k = k + 4 + n
    a = a + 1 + n
    count = count + n
  end

  -- The asks of the present set: how many there are, and for each its budget, its terms and what judge has found.
  local asks, asked, termsOf, flagsOf, allowanceOf, loadOf = 0, {}, {}, {}, {}, {}
  -- For each set with budgets, how many of its requests are admitted; and whether any is.
  local outcomes, charged = { ARGV[lastSet + 2] }, false

  -- Judges ask i before the charge. It returns how many such asks fit, at most n.
  local function judge(i, n)
    local budget, terms = asked[i], termsOf[i]
    local line, cost, need = budget.line, terms.cost, terms.need
    local allowance = line.ready and (budget.exception or line.head[terms.default]) or 0
    local load = loadAt(budget.load, budget.at, now, terms.expires)
    if budget.sealedLoad then load = add(load, loadAt(budget.sealedLoad, budget.sealedAt, now, terms.expires)) end
    if terms.aside > 0 then load = add(load, terms.aside) end
    local room = allowance - load
    local known = budget.age or budget.exception
    local crowded = cost ~= 0 and not budget.at and line.places >= (known and MAX_OPEN_KNOWN or MAX_OPEN)
    local fits = need <= 0 or not crowded and add(budget.earlier, need) <= room
    if cost > 0 then budget.earlier = add(budget.earlier, cost) end
    allowanceOf[i], loadOf[i] = allowance, load
    flagsOf[i] = (fits and FITS or 0) + (crowded and CROWDED or 0) + (line.ready and 0 or UNREADY)
      + (budget.lost and ENTRY_LOST or 0) + (line.lost and LINE_LOST or 0) + (budget.customer and HAS_TERMS or 0)
    if not fits then return 0 end
    if n > 1 and cost > 0 then return min(n, floor((room - need) / cost) + 1) end
    return n
  end

  -- Charges ask i, of whose key so much is used, n times. It returns what the first of them could not charge.
  local function admit(i, used, n)
    local budget, terms = asked[i], termsOf[i]
    local cost = terms.cost
    if flagsOf[i] % (2 * CROWDED) >= CROWDED or terms.need < 0 and not budget.line.ready then
      cost = 0
    elseif terms.need <= 0 then
      local most = budget.customer and add(terms.most + 0, raise(budget.customer, terms.limit + 0)) or terms.most + 0
      cost = min(cost, max(0, most - add(used, budget.change)))
    end
    if cost ~= 0 then
      budget.change = budget.change + charge(budget.line, budget, cost * n, terms.chosen, now, terms.expires) - cost * (n - 1)
    end
    return math.abs(terms.cost - cost)
  end

  -- Begins the next set, of which the rates admit n requests. It returns how many of these the budgets admit.
  function judgeBudgets(n)
    asks = ARGV[a] + 0
    for i = 1, asks do
      local budget = budgets[ARGV[a + 2 * i - 1] + 0]
      budget.earlier = 0 -- what the request's earlier asks for this budget cost
      budget.change = 0 -- by how much they have changed its load
      asked[i], termsOf[i] = budget, allTerms[ARGV[a + 2 * i] + 0]
    end
    a = a + 1 + 2 * asks
    for i = 1, asks do n = judge(i, n) end
    return n
  end

  -- Charges n requests of the set, and puts its verdicts after reply[r]. It returns the new end of the reply.
  function chargeBudgets(n, reply, r)
    if asks == 0 then return r end
    outcomes[#outcomes + 1] = n == 1 and '1' or int(n)
    charged = charged or n > 0
    for i = 1, asks do
      local budget, allowance, load = asked[i], allowanceOf[i], loadOf[i]
      local used = add(load, budget.booked)
      local uncharged = n > 0 and admit(i, used, n) or 0
      reply[r + 1], reply[r + 2] = flagsOf[i], allowance
      reply[r + 3], reply[r + 4] = add(allowance - load, -budget.change), add(used, budget.change)
      reply[r + 5], reply[r + 6], reply[r + 7], reply[r + 8] = uncharged, budget.age or 0, budget.lasts, budget.next
      r = r + 8
      for j = 1, budget.customer and #budget.customer or 0 do
        r = r + 1
        reply[r] = budget.customer[j]
      end
    end
    return r
  end

  -- Writes what was charged, and the receipt for it.
  function saveBudgets()
    if not charged then return end
    for i = 1, #lines do writeOpen(lines[i]) end
    call('SET', KEYS[receipt], table.concat(outcomes, ' '), 'PX', ARGV[lastSet + 3])
  end
end
