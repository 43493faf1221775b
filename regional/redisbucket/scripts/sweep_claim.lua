-- Elects the agent that runs the region's next sweep, the periodic round that reports the usage of all lines, so that
-- not every agent does. The caller wins if no sweep began within the interval, or if the clock went back.
-- KEYS: the region's state, the sweep log.
-- ARGV: the minimum interval between two sweeps, in microseconds
-- Reply: {1 if it is granted, the number of the latest sweep (begun, 0 before the first), its age in microseconds,
--   the number of the last finished sweep, the lines which that one has booked as a 64-bit set in decimal text}
--
-- Names from prepended files: prelude.lua (clock) and sweep_log.lua (begun, beganAt, finished, booked, and save, which
-- stores these four).
-- The script is prelude, layout, sweep_log and this file.
local now = clock()
local granted = begun == 0 or now < beganAt or now - beganAt >= tonumber(ARGV[1])
if granted then
  begun = begun + 1
  beganAt = now
  save()
end
return { granted and 1 or 0, begun, now - beganAt, finished, booked }
