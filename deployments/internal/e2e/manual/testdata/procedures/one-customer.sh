#@ The burst scales with the limit
await_rules
says 200 check eu-1 k1 300
