#@ All regions follow within
await says 'q=500;' curl -si 'eu-1.example.com:8080/v1/check?domain=api&account=acme'
says 500 quoratectl explain --domain api account=acme

#@ A custom rate limit belongs to
await says 'q=100;' curl -si 'eu-1.example.com:8080/v1/check?domain=api&account=acme'

#@ The burst grows with the limit
await_rules
spend eu-1 account globex 300

#@ A bug in a customer's client
spend eu-1 account initech 100

#@ This resets all rate limits of the rule
await spend eu-1 account initech 90

#@ It reaches all connected regions
await says 429 send eu-1 account=mallory 1

#@ END
await says 200 send eu-1 account=mallory 1
