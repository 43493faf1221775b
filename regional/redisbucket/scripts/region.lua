-- Reads the region, for the scripts that touch buckets. KEYS[1] is its state, and ARGV[1] the
-- incarnation that the caller knows.
local inc, session, deadline, config, hwm, layout, arrivedAt, sealedInto =
  unpack(call('HMGET', KEYS[1], 'inc', 'session', 'deadline', 'cfg', 'hwm', 'layout', 'node', 'of'))
local refusal = misplaced and misplaced(arrivedAt, sealedInto)
if refusal then return refusal end
if layout and layout ~= LAYOUT_5 and layout ~= LAYOUT_4 and layout ~= LAYOUT and layout ~= LAYOUT_2
  and layout ~= LAYOUT_3 then
  return refuse(layout)
end
if inc ~= ARGV[1] then return { 0 } end
local now = clock()
deadline, hwm = deadline + 0, hwm + 0
local high = max(now, hwm) -- the latest time that the region has seen
local live = session ~= '0' and high < deadline -- whether leases may be used

local HEAD = INTEGER .. ' ' .. INTEGER .. ' %s' -- of a record: level, at, incarnation
