package main

import (
	"bytes"
	"fmt"
	"net"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/cmd/internal/cli"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

const overlappingRules = `
domain: shop
enforcement: local_first
descriptors:
- {key: ip, rate_limit: {unit: hour, requests_per_unit: 3000}}
- {key: anonymous, descriptors: [{key: ip, rate_limit: {unit: hour, requests_per_unit: 1}}]}
- key: plan
  value: free
  descriptors:
  - key: org
    rate_limits:
    - {name: rate, unit: hour, requests_per_unit: 3000}
    - {name: yearly, unit: year, requests_per_unit: 1,
       quota: &plan {algorithm: fixed_window, enforcement: local_first, counter: calls}}
- {key: plan, value: pro, descriptors: [{key: org, rate_limit: {unit: year, requests_per_unit: 90, quota: *plan}}]}
`

// awaitDenial sends requests until the leader has recorded that one was denied.
func (s shop) awaitDenial(keys ...string) {
	s.t.Helper()
	s.eventually("a denial is recorded", "true", func() string {
		resp, err := http.Get(s.Region("us").URL + "/v1/check?domain=shop&" + strings.Join(keys, "&"))
		if err != nil {
			return err.Error()
		}
		resp.Body.Close()
		_, out, _ := s.run(append([]string{"explain", "--domain", "shop"}, keys...)...)
		return fmt.Sprint(strings.Contains(out, "LAST DENIED"))
	})
}

func TestChangesNameAnotherLimitThatDenies(t *testing.T) {
	t.Parallel()
	s := startShopWith(t, overlappingRules)
	s.awaitDenial("anonymous=true", "ip=a")
	s.awaitDenial("plan=free", "org=acme")

	const (
		recently  = ", which has denied these keys in the last five minutes. To see that limit: quoratectl explain "
		anonymous = "the rule shop/anonymous|ip" + recently + "--domain shop anonymous=true ip=a"
		yearly    = "the limit yearly of the rule shop/plan=free|org" + recently + "--domain shop org=acme plan=free"
	)
	warning := regexp.MustCompile(`warning: (?:this does not change |cannot check)(.*)`)
	for _, c := range []struct{ command, want string }{
		{"limits reset ip=a", anonymous},
		{"limits set ip=a 6000/hour --for 1h", anonymous},
		{"customers set ip=a --rate 6000/hour", anonymous},
		{"customers set ip=b --rate 6000/hour", ""},
		{"customers set ip=a anonymous=true --rate 60/hour", ""},
		{"customers set plan=free org=acme --rate 6000/hour", yearly},
		{"limits reset plan=free org=acme --limit rate", yearly},
		{"limits reset plan=free org=acme", yearly},
		{"limits reset plan=free org=acme --limit yearly", ""},
		{"limits reset plan=pro org=acme", ""},
		{"limits set plan=free org=acme 50/year --for 1h", ""},
		{"customers set plan=pro org=acme", ""},
		{"customers set org=acme --limit 50", ""},
	} {
		code, _, stderr := s.run(append(strings.Fields(c.command), "--domain", "shop")...)
		have := ""
		for _, m := range warning.FindAllStringSubmatch(stderr, -1) {
			have += m[1]
		}
		if code != cli.OK || have != c.want {
			t.Errorf("%s: have the exit code %d and\n%swant %q", c.command, code, stderr, c.want)
		}
	}
}

// A billing certificate may set a record, but may not call Explain.
func TestAFailedCheckForDenialsWarnsUnlessItIsNotPermitted(t *testing.T) {
	t.Parallel()
	for refusal, wantWarning := range map[codes.Code]bool{codes.PermissionDenied: false, codes.Internal: true} {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		server := grpc.NewServer(grpc.UnknownServiceHandler(func(any, grpc.ServerStream) error {
			return status.Error(refusal, "no")
		}))
		quoratev1.RegisterCustomersServer(server, fakeCustomers{})
		t.Cleanup(server.Stop)
		go func() { _ = server.Serve(l) }() // until Stop

		var out, stderr bytes.Buffer
		args := strings.Fields("customers set --domain shop org=acme --limit 50 --endpoints " + l.Addr().String())
		code := cli.Run(t.Context(), newRoot(), args, &out, &stderr)
		if code != cli.OK || strings.Contains(stderr.String(), "cannot check for denials") != wantWarning {
			t.Errorf("%s: have the exit code %d and\n%swant a warning: %t", refusal, code, &stderr, wantWarning)
		}
	}
}
