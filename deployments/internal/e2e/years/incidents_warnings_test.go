//go:build years && linux && amd64

package years

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// fullMeter uses 12 billion tokens in a day. The export, the log and doctor must warn before usage is lost, and after.
func fullMeter(s *seller) {
	s.apply("full", "{key: org, rate_limit: {unit: day, quota: {meter: true, counts: final}}}")
	request := account{"full", "org", "acme"}.request(1)
	request["reserve"] = true
	for _, step := range []struct {
		billions int
		want     string
	}{{8, "org=acme is 88 % full"}, {4, "org=acme is full"}} {
		for i := range step.billions {
			region := regionNames[i%3]
			s.settle(region, s.wantAdmitted(region, request).Reservation, 1e9)
		}
		s.flush()
		harness.Must(s.t, contains(fmt.Sprint(s.export("full", "all").Warnings), step.want))
		s.awaitDoctor(step.want, true)
		s.await("the leader warns", func() error {
			return contains(s.nodes[0].Log(s.t)+s.nodes[1].Log(s.t)+s.nodes[2].Log(s.t), step.want)
		})
	}
	s.travel(s.tomorrow())
	s.awaitDoctor("org=acme", false)
	harness.Must(s.t, contains(fmt.Sprint(s.export("full", "previous").Warnings), "org=acme is full"))
}

// expiringCertificate lets the certificate of a billing job run out. doctor must name it in time.
func expiringCertificate(s *seller) {
	const job = "billing/nightly"
	runJob := func() error { return s.callAPI(job, "/v1/usage?domain=clock", nil, &export{}) }
	s.certs("issue", job, "--days", "40")
	s.await("the job runs", runJob)
	s.awaitDoctor(job, false)

	s.travel(s.tomorrow().Add(37 * day))
	s.await("the job runs", runJob)
	s.awaitDoctor(job, true)
	s.trade()

	s.travel(s.tomorrow().Add(2 * day))
	if runJob() == nil {
		s.errorf("the billing API accepts an expired certificate")
	}
	s.certs("issue", job, "--force")
	s.await("the job runs again", runJob)
	s.awaitDoctor(job, false)
}

// awaitDoctor waits until a warning or a failed check of doctor has the text, or until none has it.
func (c *cluster) awaitDoctor(text string, want bool) {
	c.t.Helper()
	c.await(fmt.Sprintf("it is %t that doctor warns of %q", want, text), func() error {
		out, _ := c.tryCtl("doctor", "-o", "json") // its exit code also depends on other checks
		var report struct {
			Checks []struct {
				Found, Advice string
				Details       []string
			}
		}
		if err := json.Unmarshal([]byte(out), &report); err != nil {
			return err
		}
		var warnings string
		for _, check := range report.Checks {
			if check.Advice != "" {
				warnings += fmt.Sprintln(check.Found, check.Details)
			}
		}
		if strings.Contains(warnings, text) != want {
			return fmt.Errorf("its warnings are:\n%s", warnings)
		}
		return nil
	})
}
