-- A read-only capability test, by which an agent refuses an unsuitable server when it connects (server.go). It fails
-- unless the server runs Lua scripts, lets them call TIME, and accepts these keys in one call.
-- KEYS: some keys that other scripts use together; in a Redis Cluster one or none.
-- Reply: {the time}, followed in a Redis Cluster (apart) by the node's id, or by '' and why it is hidden.
--
-- Names from prepended files: prelude.lua (clock, apart) and node.lua (node).
-- The script is prelude, [node] and this file.
return apart and { clock(), node() } or { clock() }
