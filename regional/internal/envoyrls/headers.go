package envoyrls

import (
	"time"

	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/headers"
)

// responseRequestHeadersToAdd is the field of a reply whose headers Envoy forwards to its backend.
const responseRequestHeadersToAdd = 4<<3 | delimited

// writeHeaders appends the headers for the client's response, and those for the backend's request.
func writeHeaders(m []byte, d *enforce.Decision, style headers.Style) []byte {
	var now time.Time
	if style.Epoch {
		now = time.Now()
	}
	m = appendHeaders(m, responseResponseHeadersToAdd, headers.Render(*d, style, now))
	if style.Request != nil {
		m = appendHeaders(m, responseRequestHeadersToAdd, headers.ForRequest(d, *style.Request))
	}
	return m
}

// appendHeaders appends a repeated field of envoy.config.core.v3.HeaderValue.
func appendHeaders(m []byte, t tag, all []headers.Header) []byte {
	at := 0
	for _, h := range all {
		m, at = begin(m, t)
		m = appendText(m, headerKey, h.Name)
		m = appendText(m, headerValue, h.Value)
		m = end(m, at)
	}
	return m
}
