//go:build years && linux && amd64

package years

import (
	"encoding/json"
	"fmt"
	"strings"
)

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
