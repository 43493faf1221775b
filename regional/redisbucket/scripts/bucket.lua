-- A bucket is a record in memory, brought up to the present. A script gets one from open, changes
-- it, and gives it to save: see algorithms.lua. It has these fields:
--
--   key, share   what it was opened with
--   algorithm    the functions of the share's algorithm
--   found        whether its key holds a record that counts, or something unreadable
--   fields       the named fields of that record. save writes them back
--   lease        the record's lease if that is of the region's session, in any state; else false
--   holding      what it is on
--   capacity     the one in force
--   at           its time: now, or that of the record if the clock is behind
--   level        its tokens at that time; never above MAX or below -MAX
--   unspent      the time before at that has not become tokens yet
--   changed      whether setLevel has changed the level, even if it is the same again
--
-- Each algorithm adds its own: token_bucket.lua, fixed_window.lua and sliding_window.lua.

-- What a bucket is on, with the numbers of bucket.Holding.
local LEASE, STANDING, NOTHING, HOLD, DENIED, ALLOWED = 1, 2, 3, 4, 5, 6
local UNREADABLE = 32 -- it has nothing and gains nothing: see unreadable.go

-- refund.lua undoes no charge that is so old. So a record need not remember its last refund for longer.
local UNDO_WITHIN = 10000000

-- Puts a bucket on a lease.
local function useLease(b, capacity) b.holding, b.capacity = live and LEASE or HOLD, capacity end

-- Puts a bucket on the part of its standing share that is awake, or leaves the decision to its mode.
local function useShare(b, capacity)
  b.holding, b.capacity = STANDING, capacity
  if not live and b.share.mode == 'deny' then b.holding = DENIED
  elseif not live and b.share.mode == 'allow' then b.holding = ALLOWED
  elseif capacity.burst <= 0 then b.holding, b.capacity = NOTHING, { rate = 0, per = capacity.per, burst = 0 } end
end

-- The epoch of the lease that a bucket is on, 0 if that is none of the region's session.
local function epochInForce(b) return (b.holding == LEASE or b.holding == HOLD) and b.lease and b.lease.epoch or 0 end

-- The part of the burst that prefetched tokens take up at time t.
local function held(b, t) return b.prefetched and t < b.prefetched.till and b.prefetched.tokens or 0 end

-- Changes the level, and with it what is spent of a fixed window. No sum that counts exceeds 2^53.
local function setLevel(b, level)
  local was = b.level
  if level == was then return end
  b.level, b.changed = level, true
  if b.spent then
    b.spent = min(b.spent + (max(was, 0) - max(level, 0)), MAX)
    b.spent = min(b.spent + (min(was, 0) - min(level, 0)), MAX)
  end
end
