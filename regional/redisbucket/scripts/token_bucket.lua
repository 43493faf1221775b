-- The token bucket algorithm of rate limits, for algorithms.lua. It mirrors balance in package bucket. open refills a
-- bucket for the time since its last write: at the rate of its lease while that is valid, and otherwise at that of the
-- region's standing share.
--
-- A lease below the share means that the rest is lent to other regions (asleep). So with a share of 50 a second and an
-- expired lease of 20, the bucket refills at 20 until the share is reclaimed (wakes). It adds these fields to a bucket:
--
--   asleep       how long the standing share still sleeps
--   prefetched   false, or tokens that take up a part of the burst, and till when: see prefetch.lua
--   opened       its level before any change, if its record has a peak: see limit_change.lua
--
-- Amounts are micro-tokens, and times microseconds. KEYS[1] is the region's state. Names from prepended files:
-- prelude.lua (call, MAX), region.lua (now, high, live, inc, HEAD), refill.lua (refill, widediv, tofull, lifetime,
-- LEASE_LIFE), record.lua (write, HELD), bucket.lua (useShare, useLease) and limit_change.lua (putUnderLimit,
-- chargePeak).
local function tokenBucket()
  -- Refills between two times. Tokens that agents have prefetched count against the burst until they expire.
  local function accrue(b, level, from, to, capacity)
    local rate, per, burst, unspent = capacity.rate, capacity.per, capacity.burst, 0
    if b.prefetched and from < b.prefetched.till then
      local till = b.prefetched.till
      level, unspent = refill(level, min(to, till) - from, rate, per, max(0, burst - b.prefetched.tokens))
      if to <= till then return level, unspent end
      from = till
    end
    return refill(level, to - from + unspent, rate, per, burst)
  end

  -- Returns when lent shares are reclaimed: those with a lease of the current session (mine), or of earlier ones. It is
  -- rarely needed, and so read on demand.
  local function wakes(mine) return call('HGET', KEYS[1], mine and 'wake' or 'woke') + 0 end

  -- The rate of a capacity in another period, rounded up.
  local function inperiod(capacity, per)
    if capacity.per == per or capacity.per <= 0 then return capacity.rate end
    local q, rest = widediv(capacity.rate, per, capacity.per)
    if rest > 0 and q < MAX then q = q + 1 end
    return q
  end

  -- Refills a bucket that has a record, and is not on its lease. The lease may be of any session.
  local function refillOnShare(b, record, lease)
    local share, level, from = b.share, record.level, record.at
    -- Until it wakes, the share has at most the size of the lease. This includes a lease that covers
    -- the share, because the share may grow.
    local wake, sleeping = 0, nil
    if lease and lease.state == HELD then
      wake = wakes(b.lease)
      sleeping = { rate = min(inperiod(lease, share.per), share.rate), per = share.per, burst = min(lease.burst, share.burst) }
      b.asleep = max(0, wake - high)
    end
    useShare(b, b.asleep > 0 and sleeping or share)
    -- A lease of an older session does not matter any more when the shares of that session have woken.
    if lease and not b.lease and high >= wakes(false) then b.fields.lease, b.fields.life = nil, nil end

    -- Before share.since the share may have been smaller, so that time refills with the earlier rate and burst.
    if from < share.since then
      level = accrue(b, level, max(from, wake, share.start), share.since, share.earlier)
      from = share.since
    end
    -- The share slept for a part of the time, or still does.
    if sleeping and from < wake then
      local to = max(from, min(b.at, wake))
      level = accrue(b, min(level, sleeping.burst), from, to, sleeping)
      from = to
    end
    -- Cut the level before the refill.
    b.level, b.unspent = accrue(b, min(level, b.capacity.burst), from, b.at, b.capacity)
  end

  local function open(b, record, lease)
    local share = b.share
    if b.fields.prefetched then
      local tokens, till = match(b.fields.prefetched, '^(%d+) (%d+)$')
      b.prefetched = { tokens = tokens + 0, till = till + 0 }
    end
    if share.limit then putUnderLimit(b, record, accrue) end
    if not record then
      useShare(b, share)
      b.level = refill(share.base, now - share.began, b.capacity.rate, b.capacity.per, b.capacity.burst)
      return
    end
    if b.lease and lease.state == HELD and
      (live or share.mode == 'hold' and inperiod(lease, share.per) >= share.rate and lease.burst >= share.burst) then
      useLease(b, lease)
      b.level, b.unspent = accrue(b, record.level, record.at, b.at, lease)
    else
      refillOnShare(b, record, lease)
    end
    if b.fields.peak then b.opened = b.level end
  end

  -- Stores the bucket. A missing record counts as refilled, so the TTL lasts until the bucket is full, both at the
  -- current capacity and at the standing share, counted from when that wakes. A record with a lease of the current
  -- session must not expire. Its TTL is kept in the field life, and tidy.lua sets it after the session.
  local function save(b)
    local peak = b.fields.peak and chargePeak(b)
    local head, atShare = format(HEAD, b.level, b.at - b.unspent, inc), tofull(b.level, b.share)
    if b.lease and b.lease.state == HELD then
      b.fields.life = lifetime(atShare + b.share.lasts + LEASE_LIFE)
      return write(b.key, head, b.fields, 'KEEPTTL')
    end
    local needed = b.asleep + atShare
    if b.asleep == 0 then needed = max(tofull(b.level, b.capacity), b.lease and atShare or 0) end
    needed = needed + b.share.lasts
    if peak and not b.fields.lease then needed = max(needed, tofull(peak.level, peak)) end
    write(b.key, head, b.fields, 'PX', lifetime(b.lease and needed + LEASE_LIFE or needed))
  end

  return { open = open, save = save }
end
