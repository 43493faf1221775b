package output

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
)

// needsEscape reports whether a character would reach a terminal raw, or make YAML invalid. Line feeds and tabs are
// left to the encoders.
func needsEscape(r rune) bool {
	return r != '\n' && r != '\t' && IsControl(r) || r == 0xfeff || r == 0xfffe || r == 0xffff
}

// escapeControls escapes the characters selected by needsEscape, as in \u007f. This preserves the meaning of JSON, and
// of YAML in which they occur only in double-quoted strings.
func escapeControls(document []byte) []byte {
	if !bytes.ContainsFunc(document, needsEscape) {
		return document
	}
	var b bytes.Buffer
	for _, r := range string(document) {
		if needsEscape(r) {
			fmt.Fprintf(&b, `\u%04x`, r)
		} else {
			b.WriteRune(r)
		}
	}
	return b.Bytes()
}

// WriteJSON prints v with control characters escaped. An empty indent prints it on one line.
func WriteJSON(w io.Writer, v any, indent string) error {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetIndent("", indent)
	e.SetEscapeHTML(false)
	if err := e.Encode(v); err != nil {
		return fmt.Errorf("write JSON: %w", err)
	}
	if _, err := w.Write(escapeControls(b.Bytes())); err != nil {
		return fmt.Errorf("write JSON: %w", err)
	}
	return nil
}
