package agentbench

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
)

// get returns the body of a path at the admin address of an agent or a coordinator.
func get(ctx context.Context, admin, path string) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+admin+path, nil)
	if err != nil {
		return nil, fmt.Errorf("get %s: %w", path, err)
	}
	answer, err := http.DefaultClient.Do(req)
	if err != nil {
		return nil, fmt.Errorf("get %s: %w", path, err)
	}
	defer func() { _ = answer.Body.Close() }()
	body, err := io.ReadAll(answer.Body)
	if err != nil {
		return nil, fmt.Errorf("get %s: %w", path, err)
	}
	if answer.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("get %s: %s: %s", path, answer.Status, bytes.TrimSpace(body))
	}
	return body, nil
}

// metrics returns the text of /metrics at an admin address.
func metrics(ctx context.Context, admin string) (string, error) {
	text, err := get(ctx, admin, "/metrics")
	return string(text), err
}

// sum adds the series of a metric that have a label, like reason="shadow". With "" it adds all of them.
func sum(text, metric, label string) (total float64) {
	for line := range strings.Lines(text) {
		ofMetric := strings.HasPrefix(line, metric+" ") || strings.HasPrefix(line, metric+"{")
		if !ofMetric || !strings.Contains(line, label) {
			continue
		}
		words := strings.Fields(line)
		value, _ := strconv.ParseFloat(words[len(words)-1], 64) // Prometheus's client has written it
		total += value
	}
	return total
}
