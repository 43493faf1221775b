package rules

import "fmt"

// secretDoubts warns where hash_value does not protect a key's values. A file can list thousands of them, so each
// warning is given once for a key and file.
func (s *Set) secretDoubts() (all Problems) {
	seen := map[[2]string]bool{}
	for _, domain := range s.names {
		root := s.domains[domain]
		if root.hides == nil {
			continue
		}
		root.walk(func(n *node) {
			if !root.hides[n.key] {
				return
			}
			for _, message := range n.exposures() {
				if id := [2]string{n.file, message}; !seen[id] {
					seen[id] = true
					all = append(all, Problem{File: n.file, Line: n.line, Message: message})
				}
			}
		})
	}
	return all
}

// exposures says how a descriptor exposes the values of a key that is hashed somewhere. It never quotes a value.
func (n *node) exposures() (messages []string) {
	if !n.hash && !n.share {
		messages = append(messages, fmt.Sprintf("%s has `hash_value` elsewhere in this domain, but not here, so these "+
			"values appear in plain text in Redis, metrics and exports; add `hash_value: true` to each of its descriptors",
			quoted(n.key)))
	}
	if n.value != "" && n.pieces == nil {
		messages = append(messages, fmt.Sprintf("`hash_value` does not hide this value of %s, because rules are stored in "+
			"plain text; if it is a secret, remove it and use `quoratectl customers set`", quoted(n.key)))
	}
	return messages
}
