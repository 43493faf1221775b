-- Does once what all scripts need of a server, and writes nothing.
-- KEYS: some keys that other scripts use together; in a cluster one or none.
-- Reply: in a cluster what node returns, else {}.
clock()
return apart and { node() } or {}
