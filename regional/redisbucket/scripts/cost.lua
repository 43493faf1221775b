-- What n equal requests do to a bucket: see cost.go and run.go in package bucket.

-- How many of n requests a bucket admits.
local function admits(b, cost, n)
  local share, least = b.share, cost -- the lowest level that admits one
  if cost < 0 or share.settle or b.holding == ALLOWED then return n end
  if share.debt > 0 then least = max(cost - share.debt, 1) end
  if least == 0 then return n end
  if b.level < least or b.holding == DENIED then return 0 end
  -- The quotient is exact, because its factors are below 2^53.
  if b.level - least < cost * (n - 1) then return floor((b.level - least) / cost) + 1 end
  return n
end

-- The level after x was taken n times, but not below lowest. It goes to zero first, so that no sum
-- exceeds 2^53.
local function settled(level, x, n, lowest)
  if level > 0 then
    local m = min(n, floor(level / x))
    level, n = level - m * x, n - m
    if n > 0 and level > 0 then level, n = max(level - x, lowest), n - 1 end
  end
  return n > floor((level - lowest) / x) and lowest or level - n * x
end

-- The level after x was given back n times, but not above full. It goes to zero first, too.
local function refunded(level, x, n, full)
  if level < 0 then
    local m = min(n, floor(-level / x))
    level, n = level + m * x, n - m
    if n > 0 and level < 0 then level, n = level + x, n - 1 end
  end
  return (level >= full or n > floor((full - level) / x)) and full or level + n * x
end

-- Takes the cost of n admitted requests, or gives it back.
local function charge(b, cost, n)
  local was = b.level
  if cost == 0 or b.holding == ALLOWED then return end
  if cost > 0 and b.share.settle then
    setLevel(b, settled(was, cost, n, min(was, 0 - b.share.debt)))
  elseif cost > 0 then
    setLevel(b, was - cost * (n - 1) - cost) -- with a debt, the product can exceed 2^53
  elseif b.holding ~= DENIED and (b.found or b.changed) then -- there is a record, or there will be
    local full = b.spent and min(was + b.spent, MAX) or max(0, b.capacity.burst - held(b, b.at))
    setLevel(b, refunded(was, -cost, n, full))
    if b.level >= full then b.unspent = 0 end -- a full bucket has no unspent time
    if b.level > was and apart then b.fields.given = int(high) end -- for refund.lua
  end
end
