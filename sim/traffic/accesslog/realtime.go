package accesslog

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const formatRealTime = "the real-time format of CloudFront"

var (
	realTimeStart = regexp.MustCompile(`^\d{10}\.\d{3}\t[0-9a-fA-F.:]+\t`)
	statusCode    = regexp.MustCompile(`^[0-5]\d\d$`)
	httpMethods   = strings.Fields("GET HEAD POST PUT PATCH DELETE OPTIONS")
	// realTimeColumns follow the method, if the log has all fields.
	realTimeColumns = strings.Fields("cs-protocol cs-host cs-uri-stem cs-bytes x-edge-location x-edge-request-id " +
		"x-host-header time-taken cs-protocol-version c-ip-version cs-user-agent cs-referer cs-cookie cs-uri-query " +
		"x-edge-response-result-type x-forwarded-for")
)

// realTimeTable returns the table of a real-time log of CloudFront, or nil. Such a log has no header, and any choice of
// fields in a fixed order, so the columns are known by their values in a line.
func realTimeTable(line string) *table {
	if !realTimeStart.MatchString(line) {
		return nil
	}
	cells := strings.SplitN(line, "\t", maxNames)
	if !isAddress(cells[1]) {
		return nil
	}
	names := make([]string, len(cells))
	for i := range names {
		names[i] = "column_" + strconv.Itoa(i+1)
	}
	copy(names, []string{"timestamp", "c-ip"})
	method := slices.IndexFunc(cells, func(cell string) bool { return slices.Contains(httpMethods, cell) })
	path := slices.IndexFunc(cells, func(cell string) bool { return strings.HasPrefix(cell, "/") })
	if status := slices.IndexFunc(cells[:max(method, path, 0)], statusCode.MatchString); status >= 0 {
		names[status] = "sc-status"
	}
	if method >= 0 {
		names[method] = "cs-method"
	}
	switch {
	case hasAllRealTimeColumns(cells, method):
		copy(names[method+1:], realTimeColumns)
	case path >= 0:
		names[path] = "cs-uri-stem"
		before := cells[path-1]
		if hostName.MatchString(before) && strings.Contains(before, ".") && !isAddress(before) {
			names[path-1] = "cs-host"
		}
	}
	return &table{format: formatRealTime, names: names}
}

func hasAllRealTimeColumns(cells []string, method int) bool {
	version := method + 1 + slices.Index(realTimeColumns, "cs-protocol-version")
	return method >= 0 && len(cells) > method+len(realTimeColumns) && strings.HasPrefix(cells[version], "HTTP/")
}
