-- Says how far some lines have got with their reports, by which an agent tells whether Redis has lost booked charges:
-- see continuity.go.
-- KEYS: the region's state, the receipt that was missing, the heads of the lines.
-- Reply: for each line the serial number of its open batch, that of its last booked one, and the microseconds since its
--   last full resync. All are 0 if the line has no table, or if this is not the server that has voided the receipt.
--
-- Names from prepended files: prelude.lua (clock).
-- The script is prelude, layout and this file.
local now, reply = clock(), {}
local isVoid = redis.pcall('GET', KEYS[2]) == 'void'
for k = 3, #KEYS do
  local serial, last, batch, brokeAt = unpack(redis.pcall('HMGET', KEYS[k], 'serial', 'last', 'sealed', 'brokeAt'))
  serial = tonumber(serial or 0) or 0
  brokeAt = tonumber(brokeAt or 0) or 0
  local r = #reply
  reply[r + 1], reply[r + 2], reply[r + 3] = 0, 0, 0
  if isVoid and last and serial > 0 and brokeAt > 0 then
    local booked = batch == '0' and serial - 1 or serial - 2
    reply[r + 1], reply[r + 2], reply[r + 3] = serial, booked, now - brokeAt
  end
end
return reply
