package coordinatorbench_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strconv"
	"strings"

	"github.com/quorate/quorate/sim/live"
)

// call returns the status and the body of a response.
func call(ctx context.Context, method, url, body string) (int, string, error) {
	req, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
	if err != nil {
		return 0, "", err
	}
	req.Header.Set("Content-Type", "application/json")
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return 0, "", err
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	return resp.StatusCode, string(text), err
}

// check asks an agent about one descriptor, which is given as the members of a JSON object.
func check(ctx context.Context, a *live.Agent, domain, descriptor string) (admitted bool, err error) {
	body := fmt.Sprintf(`{"domain": %q, "descriptors": [{%s}]}`, domain, descriptor)
	status, text, err := call(ctx, http.MethodPost, "http://"+a.HTTPAddr()+"/v1/check", body)
	if err == nil && status == http.StatusBadRequest {
		err = fmt.Errorf("check %s: %s", body, text)
	}
	return status == http.StatusOK, err
}

// readNumber returns the number that follows a label at the start of a line, on a page of an admin port.
func readNumber(ctx context.Context, adminAddr, path, label string) (float64, error) {
	_, text, err := call(ctx, http.MethodGet, "http://"+adminAddr+path, "")
	if err != nil {
		return 0, err
	}
	found := regexp.MustCompile(`(?m)^` + regexp.QuoteMeta(label) + ` (\S+)`).FindStringSubmatch(text)
	if found == nil {
		return 0, fmt.Errorf("%s%s has no %s", adminAddr, path, label)
	}
	return strconv.ParseFloat(found[1], 64)
}
