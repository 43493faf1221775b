-- The fixed window algorithm of rate limits, for algorithms.lua. It mirrors fixedBalance in package bucket. Each window
-- is a bucket that never refills: its level is what the region has left of its standing share or lease. If the region
-- has the whole limit (share.whole), the level is the limit less what is spent, so raising 10 to 15 with 8 spent leaves
-- 7. It adds two fields to a bucket:
--
--   spent      what the region has spent in this window, which is also the most that can be refunded
--   withheld   what the mode 'shareonly' hides of the level, or nil. It stays in the record
--
-- Amounts are micro-tokens, and times microseconds. Names from prepended files: prelude.lua (call, int), region.lua
-- (session, live, inc, HEAD), refill.lua (lifetime), record.lua (write, HELD, RELEASED) and bucket.lua (useShare,
-- useLease, ALLOWED, DENIED).
local function fixedWindow()
  -- Whether a stored lease, held or released, is still valid. It outlasts its session, but not a new generation (life)
  -- of the coordinators, which the high digits of a session id name. Between two sessions, the minimum id names it.
  local function counts(lease)
    local latest = session
    if latest == '0' then latest = call('HGET', KEYS[1], 'min') end
    return latest == '0' or floor(latest / 100000) == floor(lease.session / 100000) -- quota.SessionID.Life
  end

  local function open(b, record, lease)
    local share = b.share
    if lease and not counts(lease) then lease = nil end
    local kept = lease and lease.state == HELD
    b.level, b.spent = record and record.level or share.base, (b.fields.spent or 0) + 0
    if record and not kept then
      local returned = 0 -- what was spent before a release, and refunded since
      if lease and lease.state == RELEASED then
        local shareThen, spentThen = lease.rate, lease.burst -- as apply.lua stores a release
        if shareThen <= share.burst then returned = max(0, spentThen - b.spent) end
      end
      -- Without a lease, the level is capped by the standing share (share.lua): by its size, and if that has changed
      -- since the record was written, by the level of a bucket without a record.
      if record.at <= share.since then b.level = min(b.level, share.base + returned) end
      b.level = min(b.level, share.burst + returned)
      if share.whole then b.level = share.burst - b.spent end
    end
    useShare(b, share)
    if kept and b.holding ~= DENIED and b.holding ~= ALLOWED then useLease(b, lease) end
    if kept and not live and share.mode == 'shareonly' then
      b.withheld = max(0, b.level - max(0, share.burst - b.spent))
      b.level = b.level - b.withheld
    end
  end

  -- The agent supplies the record's TTL: see regional/core/lease/fixedwindow.go.
  local function save(b)
    b.fields.spent = int(b.spent)
    write(b.key, format(HEAD, b.level + (b.withheld or 0), b.at, inc), b.fields, 'PX', lifetime(b.share.lasts))
  end

  return { open = open, save = save }
end
