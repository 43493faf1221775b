-- Serves an ask of a token bucket on its standing share, for plain_call.lua. A budget always follows it in its set.
-- The ask has the index of the bucket in KEYS; that in ARGV of the text which follows "level at" in a usual record
-- (record.lua); the cost; and the share's rate, per, burst, base, since and began (share.lua).
-- Its result is the level before the set, and the time that the refill has left unspent.
--
-- Names from prepended files: prelude.lua (call), region.lua (now, HEAD), refill.lua and plain_call.lua.
do
  -- Buckets that were full all end alike, and formatting is slow, so the last record is kept.
  local lastLevel, lastAt, lastSuffix, lastRecord, lastLife

  serve[BUCKET] = function(p, n, r)
    local k, suffix, cost, rate, per, burst, level, since, at, nextKind, nextAsk = decode('<HHdddddddB', plan, p)
    local record = values[k] -- a missing one has the level base at the time began
    if record then
      local rest
      level, at, rest = match(record, '^(%-?%d+) (%d+) (.*)')
      if rest ~= ARGV[suffix] or #level > 17 then return UNUSUAL_KEY end
      level, at = level + 0, at + 0
      if at > now or at < since then return UNUSUAL_KEY end -- the clock has stepped back, or the share is newer
    end
    local unspent
    level, unspent = refill(level, now - at, rate, per, burst)
    if not record then unspent = 0 end -- there is no record to keep a fraction in
    results[r] = pack('<dd', level, unspent)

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
