-- Counts a rule's probes (checks of cost 0) and charges across a region's agents. If there is a probe for each charge,
-- package decider concludes that the gateway probes before the work and charges afterwards, so that its costs are
-- post-paid. It mirrors enforce.ProbeCounts.Add.
--
-- Both counts are halved at 1,000 charges, so that recent traffic weighs most. Only a probe creates a tally or extends
-- its life. A corrupt tally counts as missing. With nothing to add, the script only reads.
-- KEYS: the tally, stored as "probes charges timeOfLastProbe"
-- ARGV: probes to add, charges to add, how many microseconds a tally lives after its last probe
-- Reply: {probes, charges, time since the last probe}, zeros without a tally.
--
-- Times are microseconds. Names from prepended files: prelude.lua (call, clock, int).
-- The script is prelude and this file.
local text, now = redis.pcall('GET', KEYS[1]), clock()
local probes, charges, last = string.match(type(text) == 'string' and text or '', '^(%d+) (%d+) (%d+)$')
local more, life = ARGV[1] + 0, ARGV[3] + 0
if not last or now - last >= life then
  if more == 0 then return { 0, 0, 0 } end
  probes, charges = 0, 0
end
probes, charges, last = probes + more, charges + ARGV[2], more > 0 and now or math.min(last + 0, now)
while charges >= 1000 do probes, charges = probes - floor(probes / 2), floor(charges / 2) end
if more + ARGV[2] > 0 then
  call('SET', KEYS[1], int(probes) .. ' ' .. int(charges) .. ' ' .. int(last),
    'PX', int(floor((last + life - now) / 1000) + 1))
end
return { probes, charges, now - last }
