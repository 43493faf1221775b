package arch

// module is the path prefix of all packages of the repository.
const module = "github.com/quorate/quorate/"

// systemTests is the home of the tests that run samples, pages and whole clusters.
const systemTests = "deployments/internal/e2e"

// pure lists the pure packages. Each may import the standard library, other pure packages, and the
// packages listed here. What is in the folder internal of a pure package is pure, too.
var pure = map[string][]string{
	"coordinator/quota": nil,
	"coordinator/rules": {
		"go.yaml.in/yaml/v3", "golang.org/x/text/cases", "golang.org/x/text/unicode/norm",
		"golang.org/x/text/unicode/rangetable",
	},
	"coordinator/rules/strictyaml": {"go.yaml.in/yaml/v3"},
	"coordinator/rules/normal":     {"net/netip", "net/url"},
	"coordinator/rules/typed":      nil,
	"coordinator/shell":            nil,
	"coordinator/budget":           {"github.com/hashicorp/golang-lru/v2/simplelru"},
	"coordinator/fairshare":        nil,
	"coordinator/ledger":           nil,
	"coordinator/planner":          nil,
	"coordinator/activity":         nil,
	"regional/agentloop":           nil,
	"regional/bucket":              nil,
	"regional/demand":              nil,
	"regional/lease":               nil,
	"regional/enforce":             {"github.com/cespare/xxhash/v2"},
	"regional/waitqueue":           nil,
	"regional/settle":              nil,
}

// impure lists packages of the standard library that pure packages may not import, including their
// subpackages.
var impure = []string{
	"crypto/rand", "database", "expvar", "log", "math/rand", "net", "os", "plugin", "runtime", "syscall", "testing", "unsafe",
}

// impureCalls lists functions that pure packages may not call, by package. The listed functions of
// math/rand/v2 use a global source.
var impureCalls = map[string][]string{
	"time": {"Now", "Sleep", "After", "AfterFunc", "Since", "Until", "Tick", "NewTimer", "NewTicker"},
	"math/rand/v2": {
		"Int", "IntN", "Int32", "Int32N", "Int64", "Int64N", "Uint", "UintN", "Uint32", "Uint32N", "Uint64", "Uint64N",
		"N", "Float32", "Float64", "ExpFloat64", "NormFloat64", "Perm", "Shuffle",
	},
	"context": {"WithTimeout", "WithDeadline", "WithTimeoutCause", "WithDeadlineCause"},
}

// adapters lists the packages that know one technology each. Their subpackages belong to them.
var adapters = []string{
	"coordinator/fsm", "coordinator/raftnode", "coordinator/rpc", "coordinator/rulefiles", "coordinator/xds", "coordinator/console",
	"regional/uplink", "regional/redisbucket", "regional/memory", "regional/envoyrls", "regional/httpapi",
	"regional/httplimit", "regional/grpclimit",
}

// generated lists the packages that may import the types generated from proto/.
var generated = []string{
	"proto", "coordinator/fsm", "coordinator/rpc", "coordinator/console", "coordinator/internal/webapi", "regional/uplink", "cmd/quoratectl", "sim",
	"coordinator/internal/billing", "cmd/quorate-sim/internal/gameday", "coordinator/callercerts",
	"coordinator/verdict", "coordinator/leaderconn",
}

// unlinked lists the packages that a binary must not contain.
var unlinked = map[string][]string{
	"cmd/quorate-agent": {
		"github.com/hashicorp/raft", "go.etcd.io/bbolt", "github.com/boltdb/bolt", "testing", module + "sim",
		module + "regional/redisbucket/redistest",
	},
	// The package testing is missing here because hashicorp/raft links it.
	"cmd/quorate-coordinator": {
		"github.com/redis/go-redis", "github.com/alicebob/miniredis", module + "sim", module + "regional",
	},
	"cmd/quorate-dev": {module + "sim", module + "regional/redisbucket/redistest"},
	"cmd/quoratectl": {
		"github.com/hashicorp/raft", "go.etcd.io/bbolt", "github.com/redis/go-redis", "testing", module + "sim", module + "regional",
	},
}
