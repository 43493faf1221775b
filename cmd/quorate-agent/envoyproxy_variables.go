package main

import (
	"slices"
	"strings"
)

// variableGroup has variables of envoyproxy/ratelimit that share a warning.
type variableGroup struct {
	kind  variableKind
	names []string
	// why is the warning for a variable that is set, and that envReader has not handled. It is empty for the variables
	// that envReader always handles.
	why string
}

type variableKind int

const (
	ordinary variableKind = iota
	// ofConnection variables count only if the address of Redis comes from REDIS_URL.
	ofConnection
	// commonName variables may belong to another program, so they get a warning only beside other variables of the table.
	commonName
)

func group(kind variableKind, names, why string) variableGroup {
	return variableGroup{kind, strings.Fields(names), why}
}

const noIAM = "IAM authentication is not supported; " +
	"let a sidecar keep a fresh token in redis_password_file, which is reread for each new connection"

// variables has every variable of envoyproxy/ratelimit at commit f69b44c (src/settings/settings.go), and
// REDIS_POOL_ON_EMPTY_WAIT_DURATION of its earlier versions.
var variables = []variableGroup{
	// Redis.
	group(ofConnection, `REDIS_URL REDIS_TYPE REDIS_SOCKET_TYPE REDIS_AUTH REDIS_AUTH_FILE REDIS_TLS REDIS_POOL_SIZE
		REDIS_TIMEOUT CACHE_KEY_PREFIX`, ""),
	group(ofConnection, `REDIS_SENTINEL_AUTH`, "REDIS_TYPE is not SENTINEL"),
	group(ofConnection, `REDIS_TLS_CACERT REDIS_TLS_CLIENT_CERT REDIS_TLS_CLIENT_KEY REDIS_TLS_SKIP_HOSTNAME_VERIFICATION`,
		"REDIS_TLS is not true"),
	group(ordinary, `REDIS_PIPELINE_WINDOW REDIS_PIPELINE_LIMIT REDIS_CLUSTER_PIPELINE_PARALLELISM`,
		"requests for the same key are batched without a delay"),
	group(ordinary, `REDIS_HEALTH_CHECK_ACTIVE_CONNECTION REDIS_HEALTH_CHECK_PING_INTERVAL
		REDIS_HEALTH_CHECK_FAILURE_THRESHOLD`, "an agent without Redis stays healthy and applies on_store_failure"),
	group(ordinary, `REDIS_STARTUP_INITIAL_INTERVAL REDIS_STARTUP_MAX_INTERVAL REDIS_STARTUP_MAX_ELAPSED_TIME`,
		"an agent starts without Redis and keeps trying"),
	group(ordinary, `REDIS_POOL_ON_EMPTY_BEHAVIOR REDIS_POOL_ON_EMPTY_WAIT_DURATION`,
		"a request waits up to redis_timeout for a connection"),
	group(ordinary, `REDIS_IO_TIMEOUT REDIS_TCP_KEEPALIVE REDIS_TCP_USER_TIMEOUT`,
		"a request waits up to redis_timeout, and a connection that does not respond is replaced"),
	group(ordinary, `REDIS_CLOSE_CONNECTION_ON_READONLY_ERROR`, "a connection is always replaced after a READONLY error"),
	group(ordinary, `REDIS_MAX_INFLIGHT`, "shed_load rejects the checks that Redis cannot keep up with"),
	group(ordinary, `EXPIRATION_JITTER_MAX_SECONDS`, "records expire when their buckets are full"),
	group(ordinary, `LOCAL_CACHE_SIZE_IN_BYTES`, "the denial cache has a fixed size"),

	// Other stores, and other ways to log in.
	group(ordinary, `BACKEND_TYPE REDIS_PERSECOND REDIS_AWS_IAM_AUTH REDIS_GCP_IAM_AUTH`, ""),
	group(ordinary, `REDIS_AWS_IAM_CACHE_NAME REDIS_AWS_IAM_USER_ID REDIS_AWS_IAM_SERVERLESS REDIS_AWS_IAM_REGION`, noIAM),
	group(ordinary, `REDIS_PERSECOND_URL REDIS_PERSECOND_TYPE REDIS_PERSECOND_SOCKET_TYPE REDIS_PERSECOND_POOL_SIZE
		REDIS_PERSECOND_AUTH REDIS_PERSECOND_AUTH_FILE REDIS_PERSECOND_SENTINEL_AUTH REDIS_PERSECOND_TLS
		REDIS_PERSECOND_AWS_IAM_AUTH REDIS_PERSECOND_AWS_IAM_CACHE_NAME REDIS_PERSECOND_AWS_IAM_USER_ID
		REDIS_PERSECOND_AWS_IAM_SERVERLESS REDIS_PERSECOND_AWS_IAM_REGION REDIS_PERSECOND_GCP_IAM_AUTH
		REDIS_PERSECOND_PIPELINE_WINDOW REDIS_PERSECOND_PIPELINE_LIMIT REDIS_PERSECOND_CLUSTER_PIPELINE_PARALLELISM
		REDIS_PERSECOND_TIMEOUT REDIS_PERSECOND_IO_TIMEOUT REDIS_PERSECOND_MAX_INFLIGHT REDIS_PERSECOND_TCP_KEEPALIVE
		REDIS_PERSECOND_TCP_USER_TIMEOUT REDIS_PERSECOND_POOL_ON_EMPTY_BEHAVIOR`,
		"a region stores all its limits in one Redis"),
	group(ordinary, `MEMCACHE_HOST_PORT MEMCACHE_MAX_IDLE_CONNS MEMCACHE_SRV MEMCACHE_SRV_REFRESH MEMCACHE_TLS
		MEMCACHE_TLS_CLIENT_CERT MEMCACHE_TLS_CLIENT_KEY MEMCACHE_TLS_CACERT MEMCACHE_TLS_SKIP_HOSTNAME_VERIFICATION`,
		"buckets are stored in Redis"),

	// Rules.
	group(ordinary, `RUNTIME_ROOT RUNTIME_SUBDIRECTORY RUNTIME_APPDIRECTORY RUNTIME_IGNOREDOTFILES RUNTIME_WATCH_ROOT
		CONFIG_TYPE FORCE_START_WITHOUT_INITIAL_CONFIG HEALTHY_WITH_AT_LEAST_ONE_CONFIG_LOADED
		CONFIG_GRPC_XDS_SERVER_URL CONFIG_GRPC_XDS_NODE_ID CONFIG_GRPC_XDS_NODE_METADATA
		CONFIG_GRPC_XDS_SERVER_CONNECT_RETRY_INTERVAL CONFIG_GRPC_XDS_CLIENT_ADDITIONAL_HEADERS
		CONFIG_GRPC_XDS_CLIENT_TLS_CERT CONFIG_GRPC_XDS_CLIENT_TLS_KEY CONFIG_GRPC_XDS_SERVER_USE_TLS
		CONFIG_GRPC_XDS_SERVER_TLS_CACERT CONFIG_GRPC_XDS_SERVER_TLS_SAN XDS_CLIENT_BACKOFF_INITIAL_INTERVAL
		XDS_CLIENT_BACKOFF_MAX_INTERVAL XDS_CLIENT_BACKOFF_RANDOM_FACTOR XDS_CLIENT_BACKOFF_JITTER
		XDS_CLIENT_MAX_MSG_SIZE_IN_BYTES`,
		"the rules come from the coordinators; load them there with `quoratectl rules apply` or --rules"),
	group(ordinary, `MERGE_DOMAIN_CONFIG`, "pass --merge-domains to quorate-coordinator or to `quoratectl rules apply`"),
	group(ordinary, `STOP_CACHE_KEY_INCREMENT_WHEN_OVERLIMIT`,
		"a denied request that costs 1 is never counted; for higher costs, set `costs: before` in the rules"),
	group(ordinary, `WEEK_RATE_LIMIT_RESET_DAY`,
		"set `quota: {algorithm: fixed_window, align: calendar, starts: sunday}` on weekly rules, with your day"),
	group(ordinary, `USE_CALENDAR_MONTH_RATE_LIMIT`,
		"set `quota: {algorithm: fixed_window, align: calendar}` on monthly rules"),
	group(ordinary, `USE_CALENDAR_YEAR_RATE_LIMIT`,
		"set `quota: {algorithm: fixed_window, align: calendar}` on yearly rules"),
	group(ordinary, `YEAR_RATE_LIMIT_START_MONTH`,
		"set `quota: {algorithm: fixed_window, align: calendar, starts: April 1}` on yearly rules, with your month"),

	// Ports.
	group(ordinary, `GRPC_HOST GRPC_PORT GRPC_UDS GRPC_SERVER_USE_TLS DEBUG_HOST DEBUG_PORT`, ""),
	group(ordinary, `GRPC_SERVER_TLS_CERT GRPC_SERVER_TLS_KEY GRPC_CLIENT_TLS_CACERT GRPC_CLIENT_TLS_SAN`,
		"GRPC_SERVER_USE_TLS is not true"),
	group(ordinary, `GRPC_MAX_CONNECTION_AGE GRPC_MAX_CONNECTION_AGE_GRACE`, "clients reconnect every 10 minutes"),
	group(ordinary, `GRPC_MAX_CONCURRENT_STREAMS`, "each connection can have 1024 checks in flight"),

	// Answers.
	group(ordinary, `SHADOW_MODE QUOTA_MODE RESPONSE_DYNAMIC_METADATA LIMIT_RESPONSE_HEADERS_ENABLED
		LIMIT_PER_UNIT_HEADERS_ENABLED LIMIT_REQUEST_HEADERS_ENABLED`, ""),
	group(ordinary, `LIMIT_LIMIT_HEADER LIMIT_REMAINING_HEADER LIMIT_RESET_HEADER`,
		"LIMIT_RESPONSE_HEADERS_ENABLED is not true"),
	group(ordinary, `LIMIT_REQUEST_LIMIT_HEADER LIMIT_REQUEST_REMAINING_HEADER LIMIT_REQUEST_RESET_HEADER`,
		"LIMIT_REQUEST_HEADERS_ENABLED is not true"),

	// Metrics and traces.
	group(ordinary, `USE_PROMETHEUS`, ""),
	group(ordinary, `NEAR_LIMIT_RATIO`, "USE_PROMETHEUS is not true"),
	group(ordinary, `PROMETHEUS_ADDR PROMETHEUS_PATH PROMETHEUS_MAPPER_YAML USE_STATSD USE_DOG_STATSD STATSD_HOST
		EXTRA_TAGS DISABLE_STATS STATSD_PORT STATS_FLUSH_INTERVAL USE_DOG_STATSD_MOGRIFIERS
		SANITIZE_DESCRIPTOR_METRIC_DOTS`, "metrics are served in Prometheus format at /metrics on admin_addr"),
	group(ordinary, `PROMETHEUS_RESPONSE_TIME_AS_MILLISECONDS`, "response times are in seconds"),
	group(ordinary, `TRACING_ENABLED TRACING_SERVICE_NAME TRACING_SERVICE_NAMESPACE TRACING_SERVICE_INSTANCE_ID
		TRACING_EXPORTER_PROTOCOL TRACING_SAMPLING_RATE`, "tracing is disabled"),

	// These come last, because their warning depends on those above.
	group(commonName, `HOST PORT LOG_LEVEL LOG_FORMAT`, "REDIS_URL is not set"),
}

// onByDefault are the variables for which false, too, asks for something that an agent does not do.
var onByDefault = []string{"RUNTIME_WATCH_ROOT", "XDS_CLIENT_BACKOFF_JITTER"}

// warnOfTheRest warns of the variables that ask for something, and are not handled. It comes after all other steps.
func (r *envReader) warnOfTheRest() {
	for _, group := range variables {
		if group.kind == commonName && len(r.f.Values)+len(r.f.Warnings) == 0 {
			continue
		}
		var unused []string
		for _, name := range group.names {
			isOff := strings.EqualFold(r.env[name], "false") && !slices.Contains(onByDefault, name)
			if r.env[name] != "" && !isOff && !r.handled[name] {
				unused = append(unused, name)
			}
		}
		switch len(unused) {
		case 0:
		case 1:
			r.warn(unused[0], group.why)
		default:
			r.f.Warnings = append(r.f.Warnings, "environment variables "+strings.Join(unused, ", ")+" are not used: "+group.why)
		}
	}
}
