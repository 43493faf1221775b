-- Functions by which budget_take.lua estimates from a key's hint what a customer has left globally. Local-first budgets
-- and late costs need that. Most strict checks do not, so hints are parsed only on demand.
--
-- A stored hint is "era used lasts next at". It was stored at the time at. Counted from then, the usage first falls
-- after next, and is gone after lasts. The customer's terms may follow: "own limit burst balance anchor", and "start
-- end" of their period. own is 1 for a custom limit, and anchor a billing date like 20260117. In this file these are
-- called customer, while terms are the ask's parameters and budget is a key's state, both from budget_take.lua. If
-- running calls hold some of the budget, the hint ends with "h" and that amount, which only the agent reads.
--
-- Amounts are micro-tokens, and times microseconds. Names from prepended files: prelude.lua (MAX), region.lua or
-- now.lua (now) and budget_line.lua (add).

-- Returns a hint's booked usage now, and the customer's terms, if any. It returns nothing if the hint has expired or is
-- corrupt. If next is 0, usage falls linearly: 100 that last 10 hours count as 60 after 4 hours.
local function readHint(text)
  local used, lasts, falls, at, rest = match(text, '^%d+ (%d+) (%d+) (%d+) (%d+)([^h]*)')
  if not used then return end
  local customer = false
  if rest ~= '' then
    local own, burst, balance, period = match(rest, '^ ([01]) %d+ (%d+) (%d+) %d+(.*)')
    if not own then return end
    local from, to = match(period, '^ (%d+) (%d+)$')
    if period ~= '' and not from then return end
    customer = { own = own == '1', burst = min(burst + 0, MAX), balance = min(balance + 0, MAX) }
    if from then customer.from, customer.to = from + 0, to + 0 end
  end
  used = min(used + 0, MAX)
  lasts = min(lasts + 0, MAX)
  local left = lasts - max(0, now - at)
  if left <= 0 and customer then return 0, customer end -- terms last until the next hint
  if left <= 0 then return end
  if falls == '0' then return ceil(used * left / lasts), customer end
  return used, customer
end

-- A lower bound of what a hint, or '', leaves of the rule's limit. It is much faster than readHint, because it ignores
-- that usage falls with time. It is 0 for a customer with terms of their own.
local function minHeadroom(text, limit)
  if text == '' then return limit end
  local used, rest = match(text, '^%d+ (%d+) %d+ %d+ %d+([^h]?)')
  if rest ~= '' then return 0 end
  return limit - used - 1 -- readHint may round up
end

-- readHint for a budget of this call, cached because parsing is slow.
local function hintOf(budget)
  if not budget.booked then
    local booked, customer = readHint(budget.hint)
    budget.booked, budget.customer = booked or 0, customer or false
  end
  return budget.booked, budget.customer
end

-- Returns a customer's limit without and with their prepaid balance, like Terms.Total.
local function limitsOf(customer, terms)
  if not customer then return terms.limit, terms.limit end
  local included = customer.own and customer.burst or terms.limit
  return included, add(included, customer.balance)
end

-- Returns the booked usage that does not count because the customer has a balance, like Terms.AbovePlan.
local function abovePlan(budget, terms)
  local booked, customer = hintOf(budget)
  if not customer or customer.balance <= 0 then return 0 end
  local included = limitsOf(customer, terms)
  return max(0, booked - included)
end

-- Returns how much more a key can be charged until its usage reaches cap, as far as the region knows. A custom limit or
-- a balance shifts cap: with a rule's limit of 100, a cap of 120 and a balance of 50, usage may reach 170. unbooked is
-- the region's usage before the request, offset the refund offset to subtract, and change what the request's earlier
-- asks have added.
local function headroomUpTo(cap, budget, terms, unbooked, offset, change)
  local booked, customer = hintOf(budget)
  local _, total = limitsOf(customer, terms)
  local used = add(add(unbooked, booked) - offset, change)
  return max(0, add(cap, total - terms.limit) - used)
end
