-- Says how far a line has got with its reports, by which an agent tells whether Redis has lost booked charges: see
-- continuity.go.
-- KEYS: the region's state, the six keys of the line.
-- Reply: {the serial number of the open batch, that of the last booked one, the microseconds since the last full
--   resync}. All are 0 if the line has no table, or lacks these fields.
--
-- Names from prepended files: prelude.lua (clock).
local serial, last, batch, brokeAt = unpack(redis.pcall('HMGET', KEYS[2], 'serial', 'last', 'sealed', 'brokeAt'))
serial = tonumber(serial or 0) or 0
brokeAt = tonumber(brokeAt or 0) or 0
if serial == 0 or brokeAt == 0 or not last then return { 0, 0, 0 } end
local booked = batch == '0' and serial - 1 or serial - 2
return { serial, booked, clock() - brokeAt }
