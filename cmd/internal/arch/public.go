package arch

// public lists the importable packages that export something. An exported name can never be removed, so new code
// belongs in an internal directory below the package that uses it.
var public = append([]string{
	// Packages that were made public on purpose since 2816024.
	"coordinator/budget", "coordinator/rules/normal", "coordinator/rules/typed", "regional/client",
	"coordinator/adminport",
	"coordinator/dns",         // agents, coordinators and quoratectl share it
	"coordinator/callercerts", // likewise
	"coordinator/keepalive",   // likewise
	"regional/agentloop",      // the simulator runs it, and cannot import regional/internal
	"regional/waitqueue",      // likewise
	"regional/settle",         // likewise
	"coordinator/strikes",     // log replay runs it, and cannot import coordinator/internal
	"coordinator/verdict",     // the console and quoratectl share it
}, publicIn2816024...)

// publicIn2816024 lists the packages that were already public at that commit. Do not add to it.
var publicIn2816024 = []string{
	"coordinator", "coordinator/activity", "coordinator/backup", "coordinator/console",
	"coordinator/console/browsertest", "coordinator/fairshare", "coordinator/fsm", "coordinator/identity",
	"coordinator/identity/identitytest", "coordinator/ledger", "coordinator/planner", "coordinator/quota",
	"coordinator/raftnode", "coordinator/rpc", "coordinator/rulefiles", "coordinator/rules",
	"coordinator/rules/strictyaml", "coordinator/xds", "coordinator/xds/xdstest", "deployments/quoratetest",
	"proto/ledger/v1", "proto/quorate/v1", "regional", "regional/bucket", "regional/bucket/buckettest",
	"regional/caller", "regional/demand", "regional/enforce", "regional/envoyrls", "regional/grpclimit",
	"regional/headers", "regional/httpapi", "regional/httplimit", "regional/lease", "regional/memory",
	"regional/problem", "regional/redisbucket", "regional/redisbucket/embedded", "regional/redisbucket/redistest",
	"regional/uplink", "sim", "sim/agentbench", "sim/bench", "sim/check", "sim/coordinatorbench", "sim/fasttime",
	"sim/fault", "sim/faults", "sim/live", "sim/live/demo", "sim/live/play", "sim/model", "sim/mutants", "sim/netproxy",
	"sim/netsim", "sim/replog", "sim/report", "sim/scenario", "sim/traffic", "sim/traffic/accesslog", "sim/transcript",
	"sim/vclock", "sim/workload",
}
