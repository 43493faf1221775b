-- Reads the region, for the scripts that touch buckets. KEYS[1] is its state, and ARGV[1] the
-- incarnation that the caller knows.
local inc, session, deadline, config, hwm, layout = unpack(call('HMGET', KEYS[1], 'inc', 'session', 'deadline', 'cfg', 'hwm', 'layout'))
if layout and layout ~= LAYOUT then return refuse(layout) end
if inc ~= ARGV[1] then return { 0 } end
local now = clock()
deadline, hwm = deadline + 0, hwm + 0
local high = math.max(now, hwm) -- the latest time that the region has seen
local live = session ~= '0' and high < deadline -- whether leases may be used

-- share reads the standing share that begins at ARGV[a]: see bucketParams in script_take.go. debt is
-- how far below zero a level may get, and -1 - debt for requests that settle.
local function share(a)
  local mode, rate, per, burst, base, since, from, debt, lasts, sliding, earlier, eper, start = unpack(ARGV, a, a + 12)
  return {
    mode = mode, rate = rate + 0, per = per + 0, burst = burst + 0, base = base + 0, since = since + 0, from = from + 0,
    debt = debt + 0, lasts = lasts + 0, sliding = sliding == '1',
    earlier = earlier + 0, eper = eper + 0, start = start + 0,
  }
end
