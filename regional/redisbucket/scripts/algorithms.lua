-- Defines open and save, by which scripts load and store a rate limit's bucket (bucket.lua) without knowing whether it
-- is a token bucket, a fixed window or a sliding window. Each algorithm provides two functions:
--
--   open(b, record, lease, assignment)   sets holding, capacity and level. record is nil unless it
--                                        counts, and lease is its lease, of any session
--   save(b)                              writes the record
--
-- Redis recreates a script's closures on every call, so an algorithm is instantiated only when a bucket needs it.
--
-- Times are microseconds. Names from prepended files: region.lua (inc, session, now), record.lua (read, readLease),
-- bucket.lua (UNREADABLE, UNDO_WITHIN), token_bucket.lua (tokenBucket), fixed_window.lua (fixedWindow) and
-- sliding_window.lua (slidingWindow).
local algorithms = {}

local function algorithmNamed(name)
  algorithms[name] = algorithms[name] or name == 'bucket' and tokenBucket() or name == 'fixed' and fixedWindow() or slidingWindow()
  return algorithms[name]
end

-- Moves the times of an earlier incarnation's record back to before the present one began, if the clock has gone back
-- since it was written. Otherwise the bucket would not refill until the clock has caught up, for up to a minute. The
-- record is at least that old, so this adds no tokens.
local function rewind(record)
  local rewound, since = unpack(call('HMGET', KEYS[1], 'rewound', 'since'))
  if not rewound then return end
  local latest, fields = since - 1, record.fields
  local function earlier(t, rest) return int(min(t + 0, latest)) .. rest end
  record.at = min(record.at, latest)
  local sum, newest, cost, others = match(fields.log or '', '^(%d+) (%d+)( %d+ )(.*)$')
  if sum then fields.log = sum .. ' ' .. earlier(newest, cost) .. string.gsub(others, '(%d+)( %d+;)', earlier) end
  local tokens, till = match(fields.prefetched or '', '^(%d+) (%d+)$')
  if tokens then fields.prefetched = tokens .. ' ' .. int(min(till + 0, latest + BEHIND)) end
end

-- Loads the bucket at a Redis key. share is its configuration (share.lua), and assignment the lease that the caller is
-- about to apply, if any. A corrupt record has no tokens. One of another incarnation counts as missing, unless the two
-- have the same lineage: see kept_counters.go.
local function open(key, share, assignment)
  local record, unreadable = read(key)
  if record and record.incarnation ~= inc then
    if match(record.incarnation, '^[^~]*') == match(inc, '^[^~]*') then rewind(record) else record = nil end
  end
  if record and share.algorithm == 'sliding' and not record.fields.log then record, unreadable = nil, true end
  local lease = record and record.fields.lease and readLease(record.fields.lease)
  local b = {
    key = key, share = share, algorithm = algorithmNamed(share.algorithm),
    found = record ~= nil, fields = record and record.fields or {},
    lease = lease and session ~= '0' and lease.session == session and lease or false,
    at = record and record.at > now and record.at or now, level = 0, unspent = 0, changed = false, asleep = 0, prefetched = false,
  }
  if unreadable then
    b.found, b.holding, b.capacity = true, UNREADABLE, { rate = 0, per = share.per, burst = 0 }
    if share.algorithm == 'fixed' then b.spent = 0 end
    if share.algorithm == 'sliding' then b.log = { sum = 0, newest = 0, cost = 0, others = '' } end
  else
    b.algorithm.open(b, record, lease, assignment)
  end
  return b
end

-- Writes a bucket back. A corrupt record is left as it is: see unreadable.go.
local function save(b)
  if b.fields.refunded and now - b.fields.refunded >= UNDO_WITHIN then b.fields.refunded = nil end
  if b.holding ~= UNREADABLE then b.algorithm.save(b) end
end
