package accesslog

import (
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/quorate/quorate/coordinator/rules/normal"
)

// text reads the formats whose fields are separated by spaces.
type text struct {
	*record
	words []word // memory for those of a line
}

// word is one field of such a line.
type word struct {
	text   string
	quoted bool
	column int // from 1; that of the client's address, or of the time if the line begins with it
}

var errUnfinished = errors.New("it ends in the middle of a field")

// split returns the words of a line, the first in a column. A word can stand in quotes, where `\` protects a quote,
// in brackets or in braces.
func (t *text) split(line string, column int) ([]word, error) {
	t.words = t.words[:0]
	for line = strings.TrimLeft(line, " \t"); line != ""; line = strings.TrimLeft(line, " \t") {
		w := word{quoted: line[0] == '"', column: column + len(t.words)}
		end := closing(line)
		switch {
		case end < 0 && w.quoted:
			return t.words, errUnfinished
		case end > 0 && (w.quoted || end+1 == len(line) || line[end+1] == ' '): // not [::1]:80
			w.text, line = line[1:end], line[end+1:]
		default:
			w.text, line = cutWord(line)
		}
		if t.words = append(t.words, w); len(t.words) == maxNames {
			break
		}
	}
	return t.words, nil
}

// cutWord returns the word with which a line begins, and the rest. The quoted value in org="Acme Inc" is part of it.
func cutWord(line string) (text, rest string) {
	text, rest, _ = strings.Cut(line, " ")
	name, value, _ := strings.Cut(text, "=")
	if !strings.HasPrefix(value, `"`) || !isFieldName(name) {
		return text, rest
	}
	for i := len(name) + 2; i < len(line); i++ {
		if line[i] == '"' && line[i-1] != '\\' {
			tail, rest, _ := strings.Cut(line[i:], " ")
			return line[:i+len(tail)], rest
		}
	}
	return text, rest
}

// isFieldName reports whether a text can be the name in name=value.
func isFieldName(text string) bool {
	isOther := func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("_-.", r)
	}
	return text != "" && !strings.ContainsFunc(text, isOther)
}

// named splits a word like plan=free or org="Acme Inc". A comma or semicolon after it only separates it from the next.
// In quotes, it must be the only pair: a longer text may be a client's cookies.
func (w word) named() (name, value string, ok bool) {
	name, value, ok = strings.Cut(w.text, "=")
	if !ok || !isFieldName(name) || w.quoted && strings.ContainsAny(value, "=;") {
		return "", "", false
	}
	value = strings.TrimRight(value, ",;")
	if len(value) >= 2 && value[0] == '"' && value[len(value)-1] == '"' {
		value = value[1 : len(value)-1]
	}
	return name, value, true
}

// setNamed notes the words like plan=free under their names. None replaces a field of the format, or its time: in
// time=0.003, that is a duration.
func (t *text) setNamed(words []word) {
	for _, w := range words {
		name, value, ok := w.named()
		if !ok || slices.Contains(times, plain(name)) {
			continue
		}
		if _, code := t.first(status); code != "" && slices.Contains(status, plain(name)) {
			continue // the format has it under another name
		}
		if slot, isWanted := t.wanted[plain(name)]; !isWanted || t.values[slot] == "" {
			t.set(name, value)
		}
	}
}

// closing returns where the quote, bracket or brace closes with which a line begins, or -1.
func closing(line string) int {
	switch line[0] {
	case '[':
		return strings.IndexByte(line, ']')
	case '{':
		return strings.IndexByte(line, '}')
	case '"':
		return closingInText(line)
	}
	return -1
}

// closingInText is closing for a quote. Envoy does not escape those of a client, so a quote closes only before a space,
// and only if it does not close one that began a word inside.
func closingInText(line string) int {
	first, inner := -1, false
	for i := 1; i < len(line); i++ {
		if line[i] == '\\' {
			i++
			continue
		}
		if line[i] != '"' {
			continue
		}
		if first < 0 {
			first = i
		}
		if last := i+1 == len(line) || line[i+1] == ' ' || line[i+1] == '\t'; last && !inner {
			return i
		}
		inner = !inner && line[i-1] == ' '
	}
	return first
}

func isQuoted(w word) bool { return w.quoted }

func isNumber(w word) bool {
	return !w.quoted && (w.text == "-" || strings.Trim(w.text, "0123456789") == "")
}

func isAddress(text string) bool {
	_, ok := normal.ParseNetwork(text)
	return ok && !strings.Contains(text, "/")
}

// isForwarded reports whether a text can be X-Forwarded-For. The address of an upstream has a port, and this has none.
func isForwarded(text string) bool {
	last := strings.TrimSpace(text[strings.LastIndexByte(text, ',')+1:])
	return isAddress(last) && address(last) == last
}

// readAroundTime reads a line that has its time in brackets.
func (t *text) readAroundTime(before, at, after string) (format string, err error) {
	head := strings.Fields(before)
	switch n := len(head); {
	case n > 0 && at[2] == '/' && !strings.Contains(at, " ") && strings.Contains(head[n-1], ":") && !strings.HasPrefix(after, ` "`):
		return formatHAProxy, t.readHAProxy(head[n-1], at, after)
	case n > 0 && at[2] == '/' || n >= 3 && (head[n-2] == "-" || isAddress(head[n-3])):
		return t.readCombined(head, at, after)
	case strings.HasPrefix(after, ` "`):
		return t.readEnvoy(at, after)
	}
	return "", errNoFormat
}

var (
	combinedColumns = strings.Fields("request status body_bytes_sent http_referer http_user_agent")
	hostName        = regexp.MustCompile(`^[A-Za-z0-9_-]+(\.[A-Za-z0-9_-]+)*(:[0-9]+)?$`)
)

// readCombined reads the common and the combined format. head has the words before the time: a prefix, the virtual
// host, the address, ident and the user.
func (t *text) readCombined(head []string, at, after string) (format string, err error) {
	client := max(0, len(head)-3)
	if !isAddress(head[client]) { // the name of a user has spaces, or a column is missing or more
		for i, w := range head {
			if isAddress(w) {
				client = i
			}
		}
	}
	format = formatCombined
	if client > 0 {
		if host := head[client-1]; (client == 1 || strings.ContainsAny(host, ".:")) && hostName.MatchString(host) {
			t.set("host", host)
			format += ", with a virtual host first"
		}
	}
	t.set("remote_addr", head[client])
	if rest := head[client+1:]; len(rest) > 1 {
		t.set("ident", rest[0])
		t.set("remote_user", strings.Join(rest[1:], " "))
	}
	t.set("time_local", at)
	words, err := t.split(after, 5)
	request := slices.IndexFunc(words, isQuoted)
	switch {
	case err != nil:
		return format, err
	case request < 0:
		return "", errNoFormat
	}
	t.setUnknown(words[:request])
	words = words[request:]
	columns := len(combinedColumns)
	isAdded := func(w word) bool { _, _, ok := w.named(); return ok && !w.quoted }
	if i := slices.IndexFunc(words, isAdded); i >= 0 { // the common format has neither referer nor user agent
		columns = min(columns, i)
	}
	more := t.setAll(combinedColumns[:columns], words)
	t.setNamed(more)
	if i := slices.IndexFunc(more, func(w word) bool { return isForwarded(w.text) }); i >= 0 {
		t.set("http_x_forwarded_for", more[i].text)
		more = slices.Delete(more, i, i+1)
	}
	t.setUnknown(more)
	return format, nil
}

var (
	envoyFirst   = strings.Fields("request response_code response_flags")
	envoyColumns = strings.Fields("bytes_received bytes_sent duration x-envoy-upstream-service-time x-forwarded-for user-agent x-request-id authority upstream_host")
	// Istio has these before envoyColumns, and after them.
	istioDetails = strings.Fields("response_code_details connection_termination_details upstream_transport_failure_reason")
	istioLast    = strings.Fields("upstream_cluster upstream_local_address downstream_local_address downstream_remote_address requested_server_name route_name")
)

// readEnvoy reads the text of Envoy and Istio. Both have four numbers and then five texts in quotes, and people add
// columns before and after these.
func (t *text) readEnvoy(at, after string) (format string, err error) {
	t.set("start_time", at)
	words, err := t.split(after, 2)
	if err != nil {
		return formatEnvoy, err
	}
	first := words[:min(len(words), len(envoyFirst))]
	words = t.setAll(envoyFirst, words)
	const numbers = 4
	from := 0
	for ; from+len(envoyColumns) <= len(words); from++ {
		if all(words[from:from+numbers], isNumber) && all(words[from+numbers:from+len(envoyColumns)], isQuoted) {
			break
		}
	}
	if from+len(envoyColumns) > len(words) {
		t.setNamed(slices.Concat(first[1:], words))
		t.setUnknown(words)
		return formatEnvoy + ", with other columns", nil
	}
	details, more := words[:from], t.setAll(envoyColumns, words[from:])
	t.setNamed(details)
	t.setNamed(more)
	format = formatEnvoy
	if len(details) > 0 && len(more) >= len(istioLast)-1 && isAddress(more[2].text) && isAddress(more[3].text) {
		format, more = formatIstio, t.setAll(istioLast, more)
	}
	if len(details) == len(istioDetails) && format == formatIstio {
		details = t.setAll(istioDetails, details)
	}
	t.setUnknown(details)
	t.setUnknown(more)
	return format, nil
}

func all(words []word, are func(word) bool) bool {
	return !slices.ContainsFunc(words, func(w word) bool { return !are(w) })
}

var haproxyColumns = strings.Fields("frontend backend timers status bytes_read request_cookie response_cookie termination_state connections queues")

// readHAProxy reads `option httplog` and `httpslog`. The captured headers of the request have no names, so they are
// capture_1 and so on.
func (t *text) readHAProxy(client, at, after string) error {
	words, err := t.split(after, 3)
	if err != nil { // HAProxy cuts a long line in its request
		words, err = t.split(after+`"`, 3)
	}
	request := slices.IndexFunc(words, isQuoted)
	if err != nil || request < len(haproxyColumns) {
		return errOther // a failed handshake, or a TCP connection
	}
	t.set("client_ip", client[:strings.LastIndexByte(client, ':')]) // also IPv6 has no brackets
	t.set("time_local", at)
	if captures := t.setAll(haproxyColumns, words[:request]); len(captures) > 0 {
		for i, value := range strings.SplitN(captures[0].text, "|", maxNames) {
			t.set("capture_"+strconv.Itoa(i+1), value)
			if isForwarded(value) {
				t.set("x-forwarded-for", value)
			}
		}
	}
	t.set("request", words[request].text)
	t.setNamed(words[request+1:])
	t.setUnknown(words[request+1:])
	return nil
}

// awsColumns are those of an Application Load Balancer after its type. A Classic Load Balancer has the first of them.
var awsColumns = strings.Fields("time elb client:port target:port request_processing_time target_processing_time response_processing_time " +
	"elb_status_code target_status_code received_bytes sent_bytes request user_agent ssl_cipher ssl_protocol target_group_arn trace_id " +
	"domain_name chosen_cert_arn matched_rule_priority request_creation_time actions_executed")

func (t *text) readAWS(line string) (format string, err error) {
	const client, request = 2, 11
	words, err := t.split(line, 1)
	i := slices.IndexFunc(words, isQuoted) - request
	if i < 0 || !isTime(words[i].text) || !isNumber(words[i+request-1]) || !strings.Contains(words[i+client].text, ":") {
		return "", errNoFormat
	}
	if peer := &words[i+client].text; !strings.HasPrefix(*peer, "[") {
		*peer = (*peer)[:strings.LastIndexByte(*peer, ':')] // IPv6 can be without brackets
	}
	t.setUnknown(t.setAll(awsColumns, words[i:]))
	return formatAWS, err
}
