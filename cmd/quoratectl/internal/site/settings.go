package site

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"
)

// settings is the text of an agent.yaml or a coordinator.yaml. A change replaces only the lines of one setting, so that
// the operator's comments and layout stay.
type settings string

var otherLineEnd = regexp.MustCompile(`\r[^\n]|[\x{85}\x{2028}\x{2029}]`)

// topLevel returns the keys and values of the settings, in turns.
func (s settings) topLevel() ([]*yaml.Node, error) {
	// Otherwise the parser's line numbers would not be those of find.
	if !utf8.ValidString(string(s)) || otherLineEnd.MatchString(string(s)) {
		return nil, errors.New("expected UTF-8 with line ends of Unix or Windows; save the file that way")
	}
	var doc yaml.Node
	if err := yaml.Unmarshal([]byte(s), &doc); err != nil {
		return nil, fmt.Errorf("parse settings: %w", err)
	}
	if len(doc.Content) == 0 || doc.Content[0].Kind != yaml.MappingNode || doc.Content[0].Style == yaml.FlowStyle {
		return nil, errors.New("expected each setting at the start of a line, like region: eu")
	}
	return doc.Content[0].Content, nil
}

// decode reads the settings into a struct.
func (s settings) decode(into any) error {
	if _, err := s.topLevel(); err != nil {
		return err
	}
	if err := yaml.Unmarshal([]byte(s), into); err != nil {
		return fmt.Errorf("parse settings: %w", err)
	}
	return nil
}

// find returns the value of a setting, and its lines as a range of indexes. value is nil if it is not set.
func (s settings) find(key string) (value *yaml.Node, first, end int) {
	nodes, _ := s.topLevel() // decode has checked it
	lines := strings.Split(string(s), "\n")
	for i := 0; i < len(nodes); i += 2 {
		if nodes[i].Value != key {
			continue
		}
		end = len(lines)
		if i+2 < len(nodes) {
			end = nodes[i+2].Line - 1
		}
		for isCommentOrBlank(lines[end-1]) {
			end--
		}
		return nodes[i+1], nodes[i].Line - 1, end
	}
	return nil, 0, 0
}

func isCommentOrBlank(line string) bool {
	line = strings.TrimSpace(line)
	return line == "" || line[0] == '#'
}

// text returns the value of a setting that is a single word. ok is false if it is not set.
func (s settings) text(key string) (value string, ok bool) {
	node, _, _ := s.find(key)
	if node == nil {
		return "", false
	}
	return node.Value, true
}

// with returns the settings with a value for a key. A new setting replaces its commented example, or else comes last.
func (s settings) with(key string, value any) settings {
	encoded := encodeSetting(key, value)
	old, first, end := s.find(key)
	lines := strings.Split(strings.TrimSuffix(string(s), "\n"), "\n")
	isExample := func(line string) bool { return strings.HasPrefix(line, "# "+key+":") }
	switch example := slices.IndexFunc(lines, isExample); {
	case old != nil && isSameValue(old, value):
		return s
	case old != nil:
		lines = slices.Replace(lines, first, end, encoded)
	case example >= 0:
		lines[example] = encoded
	default:
		lines = append(lines, encoded)
	}
	return settings(strings.Join(lines, "\n") + "\n")
}

// without returns the settings without a key.
func (s settings) without(key string) settings {
	_, first, end := s.find(key)
	return settings(strings.Join(slices.Delete(strings.Split(string(s), "\n"), first, end), "\n"))
}

func encodeSetting(key string, value any) string {
	var text strings.Builder
	encoder := yaml.NewEncoder(&text)
	encoder.SetIndent(2)
	_ = encoder.Encode(map[string]any{key: value}) // it has only strings and numbers
	return strings.TrimSuffix(text.String(), "\n")
}

func isSameValue(old *yaml.Node, value any) bool {
	var decoded any
	return old.Decode(&decoded) == nil && encodeSetting("", decoded) == encodeSetting("", value)
}
