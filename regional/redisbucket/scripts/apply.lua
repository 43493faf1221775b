-- Applies one assignment once. A repeat gets the stored answer.
-- KEYS: state, bucket, leased keys
-- ARGV: what the first line names. rate, per and burst are those of the lease, version is that of the
--   share's configuration, and name is the key without prefix.
-- Reply: {code, surrendered}, or of a sliding window {code, slots in use, how long until the first of
--   them is free}. A refusal has only its code; {0} is another incarnation.
--
-- The script is prelude, [node], [place], region, refill, share, record, bucket, limit_change, token_bucket,
-- fixed_window, sliding_window, algorithms and this file.
local _, sender, epoch, rate, per, burst, credit, release, version, name, share = unpack(ARGV)

local APPLIED = 1
local OVER_UNREADABLE = 2 -- applied in the place of a record that could not be read
local SETTLING = 3 -- applied, but more is prefetched than the lease allows
local OTHER_SESSION, DEADLINE_PASSED, OLDER_EPOCH, OTHER_CONFIG = 4, 5, 6, 7

local assignment = { epoch = epoch + 0, burst = burst + 0, credit = credit + 0, release = release == '1' }
local b = open(KEYS[2], readShare(share), assignment)
local code = APPLIED
if b.holding == UNREADABLE then code = OVER_UNREADABLE elseif held(b, high) > assignment.burst then code = SETTLING end

-- Gives the bucket its new lease. capacity is the text of rate, per and burst.
local function setLease(capacity, surrendered, state)
  b.fields.lease = session .. ' ' .. epoch .. ' ' .. capacity .. ' ' .. int(surrendered) .. ' ' .. state
  b.lease = readLease(b.fields.lease)
end

-- The slots of a sliding window that are in use, in whole tokens.
local function inUse()
  local part = math.fmod(b.log.sum, 1000000)
  return part > 0 and min(b.log.sum, MAX - 1000000) + 1000000 - part or b.log.sum
end

local function answer()
  if b.log then return { code, inUse(), b.algorithm.awaits(b, 1) } end
  return { code, b.lease.surrendered }
end

local function applyToSlots()
  if b.holding == UNREADABLE then b.algorithm.occupy(b, b.at, MAX) end -- any number of slots may be in use
  local state = HELD
  if assignment.release then state = inUse() > assignment.burst and LEAVING or RELEASED end
  setLease(rate .. ' ' .. per .. ' ' .. burst, 0, state)
  b.algorithm.save(b)
end

-- Adds the credit to a token bucket or a fixed window, and surrenders what the lease has no room for.
local function applyToTokens()
  local room, level, surrendered = max(0, assignment.burst - held(b, high)), b.level, nil
  -- No sum exceeds 2^53.
  if level >= 0 and assignment.credit > room - level then
    surrendered = min(assignment.credit - (room - level), MAX)
    level = room
  else
    level = level + assignment.credit
    surrendered = max(0, level - room)
    level = min(level, room)
  end
  local fixed = b.share.algorithm == 'fixed'
  if not assignment.release then setLease(rate .. ' ' .. per .. ' ' .. burst, surrendered, HELD)
  elseif fixed then setLease(int(b.share.burst) .. ' 0 ' .. int(b.spent), surrendered, RELEASED) -- see fixed_window.lua
  else setLease('0 0 0', surrendered, RELEASED) end

  -- The record drops the unspent time: at a higher rate it would give too many tokens.
  local head = format(HEAD, level, b.at, inc)
  local life = lifetime(fixed and b.share.lasts or tofull(level, b.share) + b.share.lasts + LEASE_LIFE)
  if assignment.release or fixed then
    b.fields.life = nil
    write(b.key, head, b.fields, 'PX', life)
    call('ZREM', KEYS[3], name)
  else
    -- A missing record counts as a share that is awake. So this one gets its lifetime only when the
    -- session is over: see tidy.lua.
    b.fields.life = life
    write(b.key, head, b.fields)
    call('ZADD', KEYS[3], session, name)
  end
end

if high > hwm then call('HSET', KEYS[1], 'hwm', int(high)) end
local last = b.lease and b.lease.epoch or 0
if session == '0' or session ~= sender then return { OTHER_SESSION } end
if last > 0 and assignment.epoch == last then return answer() end
if not live then return { DEADLINE_PASSED } end
if assignment.epoch == 0 or assignment.epoch < last then return { OLDER_EPOCH } end
if b.log and config ~= version then return { OTHER_CONFIG } end
if b.log then applyToSlots() else applyToTokens() end
return answer()
