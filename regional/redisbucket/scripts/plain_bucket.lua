-- Serves an ask of a token bucket on its standing share or a live lease, for plain_call.lua. A budget always follows.
-- planBucket in script_plain.go encodes the ask.
-- Its result is the balance before the set, in one of the short forms of take.lua.
--
-- Names from prepended files: prelude.lua (call, MAX), region.lua (now, live, session, HEAD), refill.lua and
-- plain_call.lua.
do
  local ON_SHARE, ON_LEASE = 1, 2
  local LEASED = '^(([^|]*)|lease=(%d+) (%d+) (%d+) (%d+) (%d+) %d+ 0|life=)%d+$'

  -- Like serve, for a record that has more than the usual suffix after "level at". That must be a lease which is held
  -- in the live session.
  local function serveLeased(p, n, r, level, at, rest)
    local k, suffix, cost, shareRate, sharePer, shareBurst, _, _, _, nextKind, nextAsk = decode('<HHdddddddB', plan, p)
    local upToLife, incarnation, leaseSession, epoch, rate, per, burst = match(rest, LEASED)
    if incarnation ~= ARGV[suffix] then return UNUSUAL_KEY end
    if not live or leaseSession ~= session then return UNUSUAL_KEY end
    rate, per, burst, epoch = rate + 0, per + 0, burst + 0, epoch + 0
    if max(rate, per, burst, epoch) > MAX then return UNUSUAL_KEY end
    local unspent
    level, unspent = refill(level, now - at, rate, per, burst)
    results[r] = pack('<ddddddd', ON_LEASE, level, unspent, rate, per, burst, epoch)

    if level < cost * n then n = max(0, floor(level / cost)) end
    n, r = serve[nextKind](nextAsk, n, r + 1)
    if n <= 0 then return n, r end

    level = level - cost * n
    local life = lifetime(tofull(level, { rate = shareRate, per = sharePer, burst = shareBurst }) + LEASE_LIFE)
    values[k] = format(HEAD, level, now - unspent, upToLife) .. life
    call('SET', KEYS[k], values[k], 'KEEPTTL')
    return n, r
  end

  -- Buckets that were full all end alike, and formatting is slow, so the last record is kept.
  local lastLevel, lastAt, lastSuffix, lastRecord, lastLife

  serve[BUCKET] = function(p, n, r)
    local
      k,                 -- H    the index of the bucket in KEYS
      suffix,            -- H    the index in ARGV of what follows "level at" in a usual record (record.lua)
      cost,              -- d
      rate, per, burst,  -- ddd  of the share (share.lua)
      level, since, at,  -- ddd  its base, since and began: a missing record has the level base at the time began
      nextKind, nextAsk  -- B    the kind of the next ask, and its position
      = decode('<HHdddddddB', plan, p)
    local record = values[k]
    if record then
      local rest
      level, at, rest = match(record, '^(%-?%d+) (%d+) (.*)')
      if not level or #level > 17 then return UNUSUAL_KEY end
      level, at = level + 0, at + 0
      if at > now then return UNUSUAL_KEY end -- the clock has stepped back
      if rest ~= ARGV[suffix] then return serveLeased(p, n, r, level, at, rest) end
      if at < since then return UNUSUAL_KEY end -- the share is newer
    end
    local unspent
    level, unspent = refill(level, now - at, rate, per, burst)
    if not record then unspent = 0 end -- there is no record to keep a fraction in
    results[r] = pack('<ddd', ON_SHARE, level, unspent)

    if level < cost * n then n = max(0, floor(level / cost)) end
    n, r = serve[nextKind](nextAsk, n, r + 1)
    if n <= 0 then return n, r end

    level, at = level - cost * n, now - unspent
    if level ~= lastLevel or at ~= lastAt or suffix ~= lastSuffix then
      lastLevel, lastAt, lastSuffix = level, at, suffix
      lastRecord = format(HEAD, level, at, ARGV[suffix])
      lastLife = lifetime(tofull(level, { rate = rate, per = per, burst = burst }))
    end
    values[k] = lastRecord
    call('SET', KEYS[k], lastRecord, 'PX', lastLife)
    return n, r
  end
end
