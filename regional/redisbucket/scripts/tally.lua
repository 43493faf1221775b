-- Adds to the looks and charges of a rule, as Tally.Add of package enforce does. It only reads if there
-- is nothing to add. A tally that cannot be read counts as missing.
-- A look is the check of cost 0 before a request, and a charge reports the request's cost afterwards.
-- KEYS: the tally, "looks charges time of the last look"
-- ARGV: looks, charges, how long a tally lives after its last look
-- Reply: {looks, charges, time since the last look}, zeros without a tally.
local text, now = redis.pcall('GET', KEYS[1]), clock()
local looks, charges, last = string.match(type(text) == 'string' and text or '', '^(%d+) (%d+) (%d+)$')
local more, life = ARGV[1] + 0, ARGV[3] + 0
if not last or now - last >= life then
  if more == 0 then return { 0, 0, 0 } end
  looks, charges = 0, 0
end
looks, charges, last = looks + more, charges + ARGV[2], more > 0 and now or math.min(last + 0, now)
while charges >= 1000 do looks, charges = looks - floor(looks / 2), floor(charges / 2) end
if more + ARGV[2] > 0 then
  call('SET', KEYS[1], int(looks) .. ' ' .. int(charges) .. ' ' .. int(last), 'PX', int(floor((last + life - now) / 1000) + 1))
end
return { looks, charges, now - last }
