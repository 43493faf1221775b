-- open and save a bucket (bucket.lua) of any algorithm.

-- assignment is the one that the caller is about to apply, if any.
local function open(key, share, assignment)
  local algorithm, record, unreadable = share.algorithm, read(key)
  if record and record.incarnation ~= inc then record = nil end
  if record and algorithm == 'sliding' and not record.fields.log then record, unreadable = nil, true end
  local lease = record and record.fields.lease and readLease(record.fields.lease)
  local b = {
    key = key, share = share, found = record ~= nil, fields = record and record.fields or {},
    lease = lease and session ~= '0' and lease.session == session and lease or false,
    at = record and record.at > now and record.at or now, level = 0, unspent = 0, changed = false, asleep = 0, prefetched = false,
  }
  if unreadable then
    b.found, b.holding, b.capacity = true, UNREADABLE, { rate = 0, per = share.per, burst = 0 }
    if algorithm == 'fixed' then b.spent = 0 elseif algorithm == 'sliding' then b.log = readLog() end
  elseif algorithm == 'bucket' then openTokenBucket(b, record, lease)
  elseif algorithm == 'fixed' then openFixedWindow(b, record, lease)
  else openSlidingWindow(b, record, assignment) end
  return b
end

-- A record that cannot be read stays as it is.
local function save(b)
  local algorithm = b.share.algorithm
  if b.holding == UNREADABLE then return
  elseif algorithm == 'bucket' then saveTokenBucket(b)
  elseif algorithm == 'fixed' then saveFixedWindow(b)
  else saveSlidingWindow(b) end
end
