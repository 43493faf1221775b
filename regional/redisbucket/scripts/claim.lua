-- A short advisory lock (claim) that orders requests which wait for the same tokens at different agents, so that the
-- oldest is not starved. A request that has waited 3 s takes the claim from one that has waited 1 s, but not the other
-- way round. A corrupt claim counts as missing. See Caller.Claim of package waitqueue.
-- KEYS: the claim, stored as "holder waitBegan expiry"
-- ARGV: the caller's id, how long it has waited, how long to hold the claim or 0 to release it; in microseconds
-- Reply: {the time until the claim of another holder with an older wait expires, or 0 if there is none}
--
-- Names from prepended files: prelude.lua (call, clock, int).
-- The script is prelude and this file.
local text, now = redis.pcall('GET', KEYS[1]), clock()
local holder, since, ends = match(type(text) == 'string' and text or '', '^(%w+) (%d+) (%d+)$')
local began, life = now - ARGV[2], ARGV[3] + 0
if holder and holder ~= ARGV[1] and since + 0 <= began and ends + 0 > now then return { ends - now } end
if life > 0 then
  call('SET', KEYS[1], ARGV[1] .. ' ' .. int(began) .. ' ' .. int(now + life), 'PX', int(floor(life / 1000) + 1))
elseif holder == ARGV[1] then
  call('PEXPIRE', KEYS[1], 0) -- agents have no right to DEL
end
return { 0 }
