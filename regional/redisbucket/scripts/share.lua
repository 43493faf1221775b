-- Parses a share: the configuration of a rate limit's bucket, which is the region's standing share and how the rule
-- uses it. Scripts do not read the rules, so each call carries it, as one argument (share.go). Amounts are
-- micro-tokens, and times microseconds on Redis's clock. The fields are separated by spaces, in this order:
--
--   algorithm    'bucket' (of tokens), 'fixed' or 'sliding' (window). 'whole' and 'wholebucket' are a fixed window
--                and a token bucket of which the region has the whole limit, without leases
--   costs        'settle' if they are post-paid, and so never denied; otherwise 'admit'
--   debt         how far below zero the level may go
--   mode         the failure policy without a live session: 'standing' (use the share), 'hold' (keep the last
--                lease), 'deny', 'allow' or 'shareonly' (a fixed window spends its lease only up to the share)
--   rate, per    the share gains rate in every per,
--   burst        up to this level
--   base         the level of a bucket without a record, at the time began
--   since        from when the share is known to have this size
--   began        from when a bucket without a record refills; never before since
--   start        from start to since, a record older than since refills up to base,
--   earlierRate  at the lowest rate that the share had then: so much
--   earlierPer   in so long
--   lasts        how much longer the record of a fixed window is needed, or that of a token bucket once it is full
--   configured   in place of lasts for a sliding window: the burst that base is a part of, or 0 if that is burst
--
-- In the result, 'whole' becomes 'fixed' with whole set. 'wholebucket' becomes 'bucket' with whole false and limit set:
-- the text "rate per burst", by which limit_change.lua notices an edit of the rule.
local function readShare(text)
  local algorithm, costs, debt, mode, rate, per, burst, base, since, began, start, earlierRate, earlierPer, lasts =
    match(text, '^(%S+) (%S+) (%S+) (%S+) (%S+) (%S+) (%S+) (%S+) (%S+) (%S+) (%S+) (%S+) (%S+) (%S+)$')
  local limit = false
  if algorithm == 'wholebucket' then
    algorithm = 'bucket'
    limit = rate .. ' ' .. per .. ' ' .. burst
  end
  local configured = 0
  if algorithm == 'sliding' then configured, lasts = max(burst + 0, lasts + 0), 0 end
  return {
    algorithm = algorithm == 'whole' and 'fixed' or algorithm, whole = algorithm == 'whole', limit = limit,
    settle = costs == 'settle', debt = debt + 0, mode = mode,
    rate = rate + 0, per = per + 0, burst = burst + 0, base = base + 0,
    since = since + 0, began = began + 0, start = start + 0, lasts = lasts + 0, configured = configured,
    earlier = { rate = earlierRate + 0, per = earlierPer + 0, burst = base + 0 },
  }
end
