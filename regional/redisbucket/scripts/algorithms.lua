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

-- Loads the bucket at a Redis key. share is its configuration (share.lua), and assignment the lease that the caller is
-- about to apply, if any. A corrupt record has no tokens. One of another incarnation counts as missing, unless the two
-- have the same lineage: see kept_counters.go.
local function open(key, share, assignment)
  local record, unreadable = read(key)
  if record and record.incarnation ~= inc and match(record.incarnation, '^[^~]*') ~= match(inc, '^[^~]*') then
    record = nil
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
