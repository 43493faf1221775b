package traffic

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/quorate/quorate/coordinator/quota"
)

// limitEdit changes the mapping of one limit.
type limitEdit func(limit *yaml.Node)

// edited returns rule documents in which edit has changed each limit. Rules in shadow mode deny in
// them: who asks what a rule would do wants to know just that.
func edited(sources []quota.Source, edit limitEdit) ([]quota.Source, error) {
	all := make([]quota.Source, len(sources))
	for i, src := range sources {
		var out bytes.Buffer
		read, write := yaml.NewDecoder(strings.NewReader(src.Text)), yaml.NewEncoder(&out)
		for {
			var doc yaml.Node
			err := read.Decode(&doc)
			if errors.Is(err, io.EOF) {
				break
			}
			if err == nil {
				whole := expanded(&doc)
				dropEmptyKeys(whole)
				editLimits(whole, edit)
				err = write.Encode(whole)
			}
			if err != nil {
				return nil, fmt.Errorf("change the limits of %s: %w", src.Name, err)
			}
		}
		if err := write.Close(); err != nil {
			return nil, fmt.Errorf("change the limits of %s: %w", src.Name, err)
		}
		all[i] = quota.Source{Name: src.Name, Text: out.String()}
	}
	return all, nil
}

// expanded returns a copy of a node without aliases, merge keys and comments, so that an edit of one limit sees all its
// keys and changes no other. The parser of rules has refused aliases that are recursive or too large.
func expanded(n *yaml.Node) *yaml.Node {
	if n.Kind == yaml.AliasNode {
		return expanded(n.Alias)
	}
	out := &yaml.Node{Kind: n.Kind, Style: n.Style, Tag: n.Tag, Value: n.Value}
	if n.Kind != yaml.MappingNode {
		for _, c := range n.Content {
			out.Content = append(out.Content, expanded(c))
		}
		return out
	}
	var merged []*yaml.Node
	for pair := range slices.Chunk(n.Content, 2) {
		switch key, content := expanded(pair[0]), expanded(pair[1]); {
		case key.Tag != "!!merge":
			out.Content = append(out.Content, key, content)
		case content.Kind == yaml.SequenceNode:
			merged = append(merged, content.Content...)
		default:
			merged = append(merged, content)
		}
	}
	for _, m := range merged { // the first one that has a key wins
		for pair := range slices.Chunk(m.Content, 2) {
			if value(out, pair[0].Value) == nil {
				out.Content = append(out.Content, pair...)
			}
		}
	}
	return out
}

// dropEmptyKeys removes the keys without a value from an expanded node. They count as absent, but in flow style they
// would be written as empty strings.
func dropEmptyKeys(n *yaml.Node) {
	for _, c := range n.Content {
		dropEmptyKeys(c)
	}
	for i := len(n.Content) - 1; n.Kind == yaml.MappingNode && i > 0; i -= 2 {
		if c := n.Content[i]; c.Tag == "!!null" && c.Value == "" {
			n.Content = slices.Delete(n.Content, i-1, i+1)
		}
	}
}

func editLimits(n *yaml.Node, edit limitEdit) {
	if n.Kind != yaml.MappingNode {
		for _, c := range n.Content {
			editLimits(c, edit)
		}
		return
	}
	remove(n, "shadow_mode")
	for i := 0; i+1 < len(n.Content); i += 2 {
		switch value := n.Content[i+1]; n.Content[i].Value {
		case "rate_limit":
			edit(value)
		case "rate_limits":
			for _, limit := range value.Content {
				edit(limit)
			}
		case "descriptors":
			editLimits(value, edit)
		}
	}
}

// asWritten changes no limit.
func asWritten(*yaml.Node) {}

// twiceAsHigh doubles a limit.
func twiceAsHigh(limit *yaml.Node) {
	double(value(limit, "requests_per_unit"))
	double(value(value(limit, "quota"), "burst"))
}

func double(number *yaml.Node) {
	var n uint64
	if number != nil && number.Decode(&n) == nil {
		number.Value, number.Tag, number.Style = strconv.FormatUint(min(2*n, math.MaxUint32), 10), "!!int", 0
	}
}

// withoutOthers gives a region that is alone the whole limit as its standing share. So it needs no
// coordinators. With one region, every enforcement means the same.
func withoutOthers(limit *yaml.Node) {
	q := value(limit, "quota")
	if limit.Kind != yaml.MappingNode || isTrue(value(limit, "unlimited")) || isTrue(value(q, "meter")) {
		return
	}
	if q == nil {
		q = &yaml.Node{Kind: yaml.MappingNode}
		limit.Content = append(limit.Content, text("quota"), q)
	}
	// Nothing fails in a replay, and some policies for failures need a certain enforcement.
	for _, key := range []string{"weights", "standing_share", "enforcement", "on_disconnect", "on_store_failure"} {
		remove(q, key)
	}
	if ban := value(q, "ban"); ban != nil && ban.Kind == yaml.MappingNode { // a strict limit cannot ban
		q.Content = append(q.Content, text("enforcement"), text("per_region"))
		return
	}
	q.Content = append(q.Content, text("standing_share"), text("1"))
	q.Content = append(q.Content, text("enforcement"), text("strict")) // also if the document has another
}

// isTrue reports whether a node, which may be nil, is the boolean true.
func isTrue(n *yaml.Node) (is bool) {
	return n != nil && n.Decode(&is) == nil && is
}

func text(value string) *yaml.Node { return &yaml.Node{Kind: yaml.ScalarNode, Value: value} }

// value returns the value of a key, nil if there is none.
func value(mapping *yaml.Node, key string) *yaml.Node {
	if mapping == nil || mapping.Kind != yaml.MappingNode {
		return nil
	}
	for i := 0; i+1 < len(mapping.Content); i += 2 {
		if mapping.Content[i].Value == key {
			return mapping.Content[i+1]
		}
	}
	return nil
}

func remove(mapping *yaml.Node, key string) {
	for i := 0; i+1 < len(mapping.Content); i += 2 {
		if mapping.Content[i].Value == key {
			mapping.Content = slices.Delete(mapping.Content, i, i+2)
			return
		}
	}
}
