-- Records that an agent has finished a sweep, the periodic round that reports the usage of all lines. The region's
-- other agents learn from this that their earlier charges are booked. It ignores a sweep that is not newer than the
-- last finished one, or that the log has not granted.
-- KEYS: the region's state, the sweep log.
-- ARGV: the number of the sweep, the bit set of the lines that it has booked, in decimal
-- Reply: {1}, also if it is ignored.
--
-- Names from prepended files: sweep_log.lua (begun, finished, booked, and save, which stores them).
-- The script is prelude, layout, sweep_log and this file.
local number = tonumber(ARGV[1])
if finished < number and number <= begun then
  finished = number
  booked = ARGV[2]
  save()
end
return { 1 }
