package arch

// module is the path prefix of all packages of the repository.
const module = "github.com/quorate/quorate/"

// systemTests is the home of the tests that run samples, pages and whole clusters.
const systemTests = "deployments/internal/e2e"

// core lists the folders whose packages are pure, apart from the adapters among them.
var core = []string{"coordinator/core", "regional/core"}

// pureAPI lists the pure packages outside core, with their subpackages. The core imports them, and so do others.
var pureAPI = []string{
	"coordinator/quota", "coordinator/rules", "coordinator/text/shell", "regional/bucket", "regional/enforce",
}

// notPure lists the subpackages of pure packages that only tests and adapters import.
var notPure = []string{"coordinator/quota/protoconv", "coordinator/rules/rulestest"}

// libraries lists what a pure package and its subpackages may import, beside the standard library and other pure
// packages.
var libraries = map[string][]string{
	"coordinator/rules": {
		"go.yaml.in/yaml/v3", "golang.org/x/text/cases", "golang.org/x/text/unicode/norm",
		"golang.org/x/text/unicode/rangetable",
	},
	"coordinator/rules/normal":              {"net/netip", "net/url"},
	"regional/core/allowance":               {"github.com/hashicorp/golang-lru/v2/simplelru"},
	"regional/core/decider/internal/denied": {"github.com/hashicorp/golang-lru/v2/simplelru"},
	"coordinator/core/strikes":              {"github.com/hashicorp/golang-lru/v2/simplelru"},
	"regional/core/decider":                 {"github.com/cespare/xxhash/v2"},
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
	"coordinator/core/fsm", "coordinator/internal/raftnode", "coordinator/internal/rpc", "coordinator/rulefiles",
	"coordinator/xds", "coordinator/console",
	"regional/internal/uplink", "regional/redisbucket", "regional/memory", "regional/internal/envoyrls",
	"regional/internal/httpapi",
	"regional/httplimit", "regional/grpclimit",
}

// generated lists the packages that may import the types generated from proto/.
var generated = []string{
	"proto", "coordinator/core/fsm", "coordinator/internal/rpc", "coordinator/console", "coordinator/internal/webapi",
	"regional/internal/uplink", "cmd/quoratectl", "sim",
	"coordinator/internal/billing", "cmd/quorate-sim/internal/gameday", "coordinator/identity/callercerts",
	"coordinator/console/verdict", "coordinator/transport/leaderconn", "coordinator/quota/protoconv",
}

// unlinked lists the packages that a binary must not contain.
var unlinked = map[string][]string{
	"cmd/quorate-agent": {
		"github.com/hashicorp/raft", "go.etcd.io/bbolt", "github.com/boltdb/bolt", "testing", module + "sim",
		module + "regional/redisbucket/redistest", module + "coordinator/rules/lint",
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
