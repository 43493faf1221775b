-- Hints, for budget_take.lua. Most verdicts do not depend on them, so the caller gets their text: see budget_hint.go.

-- What the text of a hint says now: how much is booked, and the customer's terms as in budget.Terms, if it has any.
-- It returns nothing for a hint that is over or cannot be read.
local function readHint(text)
  local used, lasts, falls, at, rest = match(text, '^%d+ (%d+) (%d+) (%d+) (%d+)(.*)')
  if not used then return end
  local customer = false
  if rest ~= '' then
    local own, burst, balance, period = match(rest, '^ ([01]) %d+ (%d+) (%d+) %d+(.*)')
    if not own then return end
    if period ~= '' and not match(period, '^ %d+ %d+$') then return end
    customer = { own = own == '1', burst = min(burst + 0, MAX), balance = min(balance + 0, MAX) }
  end
  used = min(used + 0, MAX)
  lasts = min(lasts + 0, MAX)
  local left = lasts - max(0, now - at)
  if left <= 0 and customer then return 0, customer end -- terms last until the next hint
  if left <= 0 then return end
  if falls == '0' then return ceil(used * left / lasts), customer end
  return used, customer
end

-- How much a key can still take until it has used most, as far as the region knows. A customer's own limit and balance
-- move most as they move the rule's limit. load is what counted against the allowance before the request, and change
-- what the request's earlier asks have added to that.
local function roomUpTo(most, hint, terms, load, change)
  local booked, customer = readHint(hint)
  if customer then
    local total = add(customer.own and customer.burst or terms.limit, customer.balance) -- Terms.Total
    most = add(most, total - terms.limit)
  end
  local used = add(add(load, booked or 0), change)
  return max(0, most - used)
end
