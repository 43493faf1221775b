-- Reads a further page of a batch that was too large for the reply of budget_seal.lua. Paging keeps each call short, so
-- that requests do not wait. A sealed batch never changes, so its pages are consistent.
-- KEYS: the region's state, the six keys of the line.
-- ARGV: the id of the batch, the numbers of the first and the last entry.
-- Reply: {keys, entries}; {} if the batch has been answered meanwhile.
--
-- Names from prepended files: prelude.lua (call), budget_line.lua (entryHashes) and budget_list.lua (list).
-- The script is prelude, layout, budget_line, budget_list and this file.
local openIndex, batch = unpack(call('HMGET', KEYS[2], 'turn', 'sealed'))
if batch ~= ARGV[1] then return {} end
local _, sealed = entryHashes(2, openIndex)
return { list(sealed, ARGV[2] + 0, ARGV[3] + 0) }
