-- A share is what a script knows of a bucket besides its key: the standing share, and how the rule
-- uses it. It is one argument, of words between spaces: see share.go.
--
--   algorithm   'bucket' (of tokens), 'fixed' or 'sliding' (window). 'whole' is 'fixed' with whole set,
--               and 'wholebucket' is 'bucket' with limit set: see limit_change.lua
--   settle      whether costs are settled: the word is 'settle' or 'admit'
--   debt        how far below zero a level may get
--   mode        bucket.Mode: 'standing', 'hold', 'deny' or 'allow'
--
-- The others are those of bucket.Standing. earlier is the capacity that was certain before since.
local function readShare(text)
  local algorithm, costs, debt, mode, rate, per, burst, base, since, began, start, earlierRate, earlierPer, lasts =
    match(text, '^(%S+) (%S+) (%S+) (%S+) (%S+) (%S+) (%S+) (%S+) (%S+) (%S+) (%S+) (%S+) (%S+) (%S+)$')
  local limit = false
  if algorithm == 'wholebucket' then
    algorithm = 'bucket'
    limit = rate .. ' ' .. per .. ' ' .. burst
  end
  return {
    algorithm = algorithm == 'whole' and 'fixed' or algorithm, whole = algorithm == 'whole', limit = limit,
    settle = costs == 'settle', debt = debt + 0, mode = mode,
    rate = rate + 0, per = per + 0, burst = burst + 0, base = base + 0,
    since = since + 0, began = began + 0, start = start + 0, lasts = lasts + 0,
    earlier = { rate = earlierRate + 0, per = earlierPer + 0, burst = base + 0 },
  }
end
