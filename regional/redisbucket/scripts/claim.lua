-- Gives a name to the oldest wait: see Caller.Claim of package waitqueue. A claim that cannot be read counts as missing.
-- KEYS: the claim, "holder, when its wait began, when the claim ends"
-- ARGV: the holder, the age of its wait, the life of its claim or 0
-- Reply: {the rest of the life of an older claim of another holder, or 0}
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
