-- Replaces the blobs of the adopted configuration and of the one before it, unless the region has adopted others.
-- KEYS: state, config, previous config
-- Reply: {code}; 1 replaced, 0 other incarnation or versions.
--
-- The script is prelude, layout, [node], [place], [here] and this file.
local incarnation, version, blob, prevVersion, prevBlob = unpack(ARGV)
local inc, current, prev = unpack(call('HMGET', KEYS[1], 'inc', 'cfg', 'prev'))
if inc ~= incarnation or current ~= version or prev ~= prevVersion then return { 0 } end
call('SET', KEYS[2], blob)
if prevBlob ~= '' then call('SET', KEYS[3], prevBlob) end
return { 1 }
