-- Renews or acquires the claim: a lease that says which quorate cluster owns this Redis. It keeps two clusters that
-- were given the same Redis from overwriting each other's data: see owner.go.
-- KEYS: the region's state, and the cached deny list (blocks) if this partition has it
-- ARGV: cluster, region, ago, life, creates, replaces. ago is the time since the caller's last contact with its leader,
--   and life how long a claim lasts after such a contact. creates is 1 if the caller may make the first claim, and
--   replaces is 1 if it may take over an expired one.
-- Reply: {the cluster that has the claim now or '', 1 if that claim has not expired}.
--
-- Times are microseconds. Names from prepended files: prelude.lua (call, clock, int).
-- The script is prelude, layout and this file.
local cluster, region, ago, life, creates, replaces = unpack(ARGV)
local owner, lastSeen, ofRegion, wake = unpack(call('HMGET', KEYS[1], 'cluster', 'heard', 'region', 'wake'))
if ofRegion ~= region then return { '', 0 } end -- incarnate.lua comes first, and refuses another region
local now = clock()
lastSeen = tonumber(lastSeen or 0) or 0

if not owner then
  if creates ~= '1' then return { '', 0 } end
elseif owner ~= cluster then
  if math.abs(now - lastSeen) < life + 0 then return { owner, 1 } end
  if replaces ~= '1' then return { owner, 0 } end
  -- Take over. Discard the other cluster's rules, session and deny list, because their version numbers may be higher
  -- than ours, and would block our updates. Buckets stay.
  call('HSET', KEYS[1], 'cfg', '0', 'prev', '0',
    'session', '0', 'min', '0', 'deadline', '0', 'trust', '0', 'woke', wake)
  if KEYS[2] then call('PEXPIRE', KEYS[2], 0) end
end
call('HSET', KEYS[1], 'cluster', cluster, 'heard', int(max(min(lastSeen, now), now - ago)))
return { cluster, 1 }
