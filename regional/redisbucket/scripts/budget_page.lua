-- Reads more entries of a sealed batch, which never changes.
-- KEYS: state, the four keys of the line.
-- ARGV: the id of the batch, the numbers of the first and the last entry.
-- Reply: {keys, entries}; {} if the batch has been answered meanwhile.
local turn, batch = unpack(call('HMGET', KEYS[2], 'turn', 'sealed'))
if batch ~= ARGV[1] then return {} end
local _, sealed = turned(2, turn)
return { list(sealed, ARGV[2] + 0, ARGV[3] + 0) }
