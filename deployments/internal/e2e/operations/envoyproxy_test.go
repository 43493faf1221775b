package operations

import (
	"flag"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	core "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	common "github.com/envoyproxy/go-control-plane/envoy/extensions/common/ratelimit/v3"
	rls "github.com/envoyproxy/go-control-plane/envoy/service/ratelimit/v3"
	types "github.com/envoyproxy/go-control-plane/envoy/type/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

var envoyproxy = flag.String("envoyproxy", "", "binary of envoyproxy/ratelimit, to record its answers anew")

// An agent gets the rules, the variables and the checks with which envoyproxy/ratelimit (f2fb157) was recorded.
func TestAMigrationKeepsHeadersAndDashboards(t *testing.T) {
	t.Parallel()
	dir := harness.Testdata("envoyproxy")
	if *envoyproxy != "" {
		old := newOldEnvironment(t)
		metrics := "127.0.0.1:" + harness.FreePort(t)
		harness.Launch(t, dir, append(old.variables, "PROMETHEUS_ADDR="+metrics), *envoyproxy)
		answers := old.replay(t)
		time.Sleep(time.Second) // for STATS_FLUSH_INTERVAL
		harness.Write(t, dir, "recorded.txt", answers+oldSeries(harness.Get(t, "http://"+metrics+"/metrics").Body))
	}

	// Only dotted.yaml gets a cost that fits in part. With the dialect, all of it would count as over the limit.
	const added = "enforcement: local_first\n"
	c := harness.StartCoordinators(t, harness.Config{Regions: []string{"us"}, Rules: []string{
		added + "dialect: envoyproxy\n" + harness.Read(t, dir+"/config/shop.yaml"),
		added + harness.Read(t, dir+"/config/dotted.yaml"),
	}})
	env := newOldEnvironment(t)
	harness.Background(t, env.variables, "quorate-agent", "--region", "us", "--coordinators", c.Endpoints)
	harness.AwaitReady(t, "http://"+env.admin)
	have := env.replay(t)
	have += oldSeries(harness.Get(t, "http://"+env.admin+"/metrics").Body)
	if want := harness.Read(t, dir+"/recorded.txt"); have != want {
		t.Errorf("only the agent has\n%s\nonly envoyproxy/ratelimit has\n%s", linesNotIn(have, want), linesNotIn(want, have))
	}

	env.redis.Kill()
	env.replay(t)
	if have := oldSeries(harness.Get(t, "http://"+env.admin+"/metrics").Body); !strings.Contains(have, "redis_error") {
		t.Errorf("without Redis, no error is counted:\n%s", have)
	}
}

// The same for envoyproxy/ratelimit (372004f) with its headers for each unit, and those for the backend's request.
func TestAMigrationKeepsTheHeadersOfUnitsAndRequests(t *testing.T) {
	t.Parallel()
	dir := harness.Testdata("envoyproxy-headers")
	environment := func() oldEnvironment {
		e := newOldEnvironment(t)
		e.variables = append(e.variables, "RUNTIME_SUBDIRECTORY=envoyproxy-headers", "USE_PROMETHEUS=false",
			"LIMIT_RESPONSE_HEADERS_ENABLED=false", "LIMIT_PER_UNIT_HEADERS_ENABLED=true",
			"LIMIT_REQUEST_HEADERS_ENABLED=true", "LIMIT_REQUEST_REMAINING_HEADER=x-left")
		return e
	}
	replay := func(e oldEnvironment) string {
		return e.replayFile(t, "envoyproxy-headers/checks.txt", func(answer *rls.RateLimitResponse) string {
			return listed(answer.GetResponseHeadersToAdd(), "") + "; backend:" + listed(answer.GetRequestHeadersToAdd(), "")
		})
	}
	if *envoyproxy != "" {
		old := environment()
		harness.Launch(t, dir, old.variables, *envoyproxy)
		harness.Write(t, dir, "recorded.txt", replay(old))
	}

	budget := regexp.MustCompile(`unit: (day|week|month|year)`)
	rules := budget.ReplaceAllString(harness.Read(t, dir+"/config/units.yaml"), "quota: {enforcement: local_first}, $0")
	c := harness.StartCoordinators(t, harness.Config{
		Regions: []string{"us"}, Rules: []string{"enforcement: local_first\ndialect: envoyproxy\n" + rules},
	})
	env := environment()
	harness.Background(t, env.variables, "quorate-agent", "--region", "us", "--coordinators", c.Endpoints)
	harness.AwaitReady(t, "http://"+env.admin)
	have := withoutSpareUnits(replay(env))
	if want := withoutSpareUnits(harness.Read(t, dir+"/recorded.txt")); have != want {
		t.Errorf("only the agent has\n%s\nonly envoyproxy/ratelimit has\n%s", linesNotIn(have, want), linesNotIn(want, have))
	}
}

var spareUnit = regexp.MustCompile(` RateLimit-Limit-\w+=\d+ RateLimit-Remaining-\w+=[1-9]\d*`)

// withoutSpareUnits removes from each denial the units that still have room. docs/envoyproxy.md lists both differences:
// an agent does not charge those limits, and does not read them if it can deny without Redis.
func withoutSpareUnits(answers string) string {
	var all strings.Builder
	for line := range strings.Lines(answers) {
		if strings.Contains(line, "OVER_LIMIT") {
			line = spareUnit.ReplaceAllString(line, "")
		}
		all.WriteString(line)
	}
	return all.String()
}

func linesNotIn(text, other string) string {
	isShared := func(line string) bool { return strings.Contains(other, line) }
	return strings.Join(slices.DeleteFunc(slices.Collect(strings.Lines(text)), isShared), "")
}

// oldEnvironment has the variables of envoyproxy/ratelimit, and the addresses that they name.
type oldEnvironment struct {
	variables   []string
	grpc, admin string
	redis       *redistest.Server
}

func newOldEnvironment(t *testing.T) oldEnvironment {
	const host = "127.0.0.1"
	grpcPort, adminPort := harness.FreePort(t), harness.FreePort(t)
	redis := redistest.Run(t)
	return oldEnvironment{
		redis: redis,
		grpc:  net.JoinHostPort(host, grpcPort), admin: net.JoinHostPort(host, adminPort),
		variables: []string{
			"USE_PROMETHEUS=true", "USE_STATSD=false", "STATS_FLUSH_INTERVAL=100ms", "NEAR_LIMIT_RATIO=0.5",
			"LIMIT_RESPONSE_HEADERS_ENABLED=true",
			"RUNTIME_ROOT=" + harness.Testdata(""), "RUNTIME_SUBDIRECTORY=envoyproxy", "RUNTIME_WATCH_ROOT=false",
			"REDIS_URL=" + redis.URL(), "REDIS_SOCKET_TYPE=tcp", "REDIS_TIMEOUT=1m",
			"HOST=" + host, "PORT=" + harness.FreePort(t),
			"GRPC_HOST=" + host, "GRPC_PORT=" + grpcPort, "DEBUG_HOST=" + host, "DEBUG_PORT=" + adminPort,
		},
	}
}

// replay sends the checks, and returns a line for each answer.
func (e oldEnvironment) replay(t *testing.T) string {
	return e.replayFile(t, "envoyproxy/checks.txt", func(answer *rls.RateLimitResponse) string {
		return listed(answer.GetResponseHeadersToAdd(), "RateLimit-")
	})
}

// listed returns the headers whose names have a prefix. It leaves out the value of a reset, which depends on the time.
func listed(headers []*core.HeaderValue, prefix string) string {
	var all strings.Builder
	for _, h := range headers {
		switch {
		case !strings.HasPrefix(h.GetKey(), prefix):
		case strings.HasSuffix(h.GetKey(), "-Reset"):
			fmt.Fprint(&all, " ", h.GetKey())
		default:
			fmt.Fprintf(&all, " %s=%s", h.GetKey(), h.GetValue())
		}
	}
	return all.String()
}

// replayFile sends the checks of a file. Each line of the result has a check, its code, and what describe returns.
func (e oldEnvironment) replayFile(t *testing.T, file string, describe func(*rls.RateLimitResponse) string) string {
	conn, err := grpc.NewClient(e.grpc, grpc.WithTransportCredentials(insecure.NewCredentials()))
	harness.Must(t, err)
	defer conn.Close()
	service := rls.NewRateLimitServiceClient(conn)
	var all strings.Builder
	for line := range strings.Lines(harness.Read(t, harness.Testdata(file))) {
		answer, err := service.ShouldRateLimit(t.Context(), parseCheck(t, line), grpc.WaitForReady(true))
		if err != nil {
			fmt.Fprintf(&all, "%s: %v\n", strings.TrimSpace(line), err)
			continue
		}
		fmt.Fprintf(&all, "%s: %s%s\n", strings.TrimSpace(line), answer.GetOverallCode(), describe(answer))
	}
	return all.String()
}

// parseCheck reads a domain, a cost and descriptors, like "shop 1 tier=gold,user=ann user=ann,override".
func parseCheck(t *testing.T, line string) *rls.RateLimitRequest {
	words := strings.Fields(line)
	hits, err := strconv.Atoi(words[1])
	harness.Must(t, err)
	request := &rls.RateLimitRequest{Domain: words[0], HitsAddend: uint32(hits)}
	for _, word := range words[2:] {
		d := new(common.RateLimitDescriptor)
		for entry := range strings.SplitSeq(word, ",") {
			if key, value, ok := strings.Cut(entry, "="); ok {
				d.Entries = append(d.Entries, &common.RateLimitDescriptor_Entry{Key: key, Value: value})
			} else {
				d.Limit = &common.RateLimitDescriptor_RateLimitOverride{RequestsPerUnit: 5, Unit: types.RateLimitUnit_HOUR}
			}
		}
		request.Descriptors = append(request.Descriptors, d)
	}
	return request
}

var (
	seriesLine = regexp.MustCompile(`(?m)^ratelimit_service_(.*) (\S+)$`)
	// varying are the series whose values depend on timing.
	varying = regexp.MustCompile(`^(response_time_seconds_(bucket|sum)|config_load_success)`)
)

// oldSeries returns the series of a page that are not 0. To Prometheus, an empty label is none.
func oldSeries(page string) string {
	var lines []string
	for _, m := range seriesLine.FindAllStringSubmatch(strings.ReplaceAll(page, `,key2=""`, ""), -1) {
		switch series, value := m[1], m[2]; {
		case varying.MatchString(series):
			lines = append(lines, series+"\n")
		case value != "0":
			lines = append(lines, series+" "+value+"\n")
		}
	}
	slices.Sort(lines)
	return strings.Join(lines, "")
}
