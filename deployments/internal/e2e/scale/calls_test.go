package scale_test

// call is one row of the table.
type call struct {
	// line is a command, or requests with " + " between them. A request is a server, a method, a path and maybe a body.
	// {i} counts the runs from 1, so that each run has something to change. {n} is the number of customers.
	line string
	// want is a regular expression for the answer, which shows that the call has found or changed its data.
	want string
}

// calls run in this order. Those about recent traffic come first, because the leader forgets it after a minute.
var calls = []call{
	{"quoratectl top", `user=u\d`},
	{"quoratectl leases ls --limit 100", `user=u\d`},
	{"quoratectl explain --domain shop user=u7", `left +\d of 10`},
	{"quoratectl doctor", `agents +ok +2 agents`},
	{"console GET / + console GET /console/state + console GET /console/changes + console GET /console/bans", `user=u\d`},
	{"console GET /console/why?find=user=u7", `"chart":"\w`},
	{"console GET /console/why?find=c7", `This is org=c7`},
	{"console GET /console/customer + console GET /console/account?domain=shop&key.org=c7", `20,000`},
	{"console GET /console/accounts", `org=c\d`},
	{"console GET /console/accounts?find=org=c7", `org=c7`},
	{"console GET /console/accounts?find=c7", `org=c7`},

	{"agent GET /v1/check?domain=shop&org=c7&body=true", `"allowed":true`},
	{`agent POST /v1/check {"domain":"shop","descriptors":[{"org":"c7"}]}`, `"allowed":true`},
	{`agent POST /v1/settle {"domain":"shop","descriptors":[{"org":"c7"}],"estimate":1,"actual":2}`, `"charged":1`},
	{`agent POST /json {"domain":"shop","descriptors":[{"entries":[{"key":"org","value":"c7"}]}]}`, `"OK"`},
	{"agent GET /healthz", `.`},
	{"agent GET /readyz", `.`},
	{"agent GET /ready", `.`},
	{"agent GET /healthcheck", `.`},
	{"agent GET /openapi.json", `/v1/check`},

	{"api GET /v1/customers?domain=shop&page_size=100", `"c\d+"`},
	{"api GET /v1/customers/get?domain=shop&keys[org]=c7", `20000`},
	{"api GET /v1/usage?domain=shop&page_size=100", `"c\d+"`},
	{"api GET /v1/usage?domain=shop&keys[org]=c7&below=true", `"c7"`},
	{"api GET /v1/events?page_size=100", `"c\d+"`},
	{"api GET /v1/blocks?domain=shop", `"b7"`},
	{`api POST /v1/customers/set {"domain":"shop","keys":{"org":"c1{i}"},"limit":30000}`, `"changed":true`},
	{`api POST /v1/customers/top-up {"domain":"shop","keys":{"org":"c1{i}"},"amount":5,"id":"a"}`, `"changed":true`},
	{`api POST /v1/customers/renew {"domain":"shop","keys":{"org":"c1{i}"},"id":"b"}`, `"changed":true`},
	{`api POST /v1/customers/remove {"domain":"shop","keys":{"org":"c2{i}"}}`, `"changed":true`},
	{`api POST /v1/customers/erase {"domain":"shop","keys":{"org":"c3{i}"},"force":true}`, `"org=c3{i}"`},
	{`api POST /v1/customers/import {"domain":"shop","rows":[{"keys":{"org":"c4{i}"},"limit":9}]}`, `"updated":1`},
	{`api POST /v1/blocks/add {"domain":"shop","keys":[{"entries":[{"key":"user","value":"x{i}"}]}]}`, `"changed":1`},
	{`api POST /v1/blocks/remove {"domain":"shop","keys":[{"entries":[{"key":"user","value":"x{i}"}]}]}`, `"changed":1`},

	{"quoratectl usage --domain shop", `c{n}\b`},
	{"quoratectl usage --domain shop org=c7", `20,?000`},
	{"quoratectl events", `org=c\d`},
	{"quoratectl customers ls --domain shop", `c{n}\b`},
	{"quoratectl customers get --domain shop org=c7", `20,?000`},
	{"quoratectl customers set --domain shop org=c5{i} --limit 30000", `30,?000`},
	{"quoratectl customers set --domain shop user=u5{i} --rate 20/hour", `20/hour`},
	{"quoratectl customers top-up --domain shop org=c5{i} 5 --id a", `c5{i}`},
	{"quoratectl customers renew --domain shop org=c5{i} --id b", `c5{i}`},
	{"quoratectl customers rm --domain shop org=c6{i}", `c6{i}`},
	{"quoratectl customers erase --domain shop org=c7{i} --force --yes", `c7{i}`},
	{"quoratectl customers import --domain shop row{i}.csv", `1 changed`},
	{"quoratectl block --domain shop user=y{i}", `y{i}`},
	{"quoratectl blocks", `user=b7`},
	{"quoratectl unblock --domain shop user=y{i}", `y{i}`},
	{"quoratectl shadow on --domain team{i}", `team{i}`},
	{"quoratectl shadow", `team1`},
	{"quoratectl shadow off --domain team{i}", `team{i}`},
	{"quoratectl limits set --domain shop user=u6{i} 50/hour --for 1h", `50 per hour`},
	{"quoratectl limits ls", `50 per hour`},
	{"quoratectl limits rm --domain shop user=u6{i}", `u6{i}`},
	{"quoratectl limits reset --domain shop user=u7{i}", `u7{i}`},
	{"quoratectl rules get", `domain: team0`},
	{"quoratectl rules validate rules", `valid`},
	{"quoratectl rules diff rules/team0.yaml", `(?i)no `},
	{"quoratectl rules apply edit{i}.yaml", `60{i}`},
	{"quoratectl rules history", `team0`},
	{"quoratectl rules show 2", `domain: team0`},
	{"quoratectl rules rollback {i} --domain team0 --yes", `team0`},
	{"quoratectl cluster status", `n1`},
	{"quoratectl cluster backup backup{i}.json", `backup{i}`},
	{"quoratectl cluster upgrade --dry-run", `version`},
	{"quoratectl regions ls", `eu`},
	{"quoratectl regions add r{i}", `r{i}`},
	{"quoratectl regions drain r{i}", `r{i}`},
	{"quoratectl regions rm r{i}", `r{i}`},

	{"quorate-sim traffic --rules rules --domain shop eu=access.csv", `10,?000 requests`},
}

// excused are the commands and routes that are not timed, with the reason.
var excused = map[string]string{
	"quoratectl certs init":        "it reads neither rules nor a cluster",
	"quoratectl certs issue":       "it reads neither rules nor a cluster",
	"quoratectl certs revoke":      "it reads neither rules nor a cluster",
	"quoratectl config show":       "it reads neither rules nor a cluster",
	"quoratectl init":              "it reads neither rules nor a cluster",
	"quoratectl console":           "it serves the pages that are timed at the coordinator",
	"quoratectl rules accept":      "it needs a held edit from a watched directory, which rules out `rules apply`",
	"quoratectl cluster add":       "it needs several coordinators, and waits for Raft",
	"quoratectl cluster remove":    "it needs several coordinators, and waits for Raft",
	"quoratectl cluster replace":   "it needs several coordinators, and waits for Raft",
	"quoratectl cluster step-down": "it needs several coordinators, and waits for Raft",
}
