package mutants

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
)

// overlay writes the edited copies of files into dir. It returns the overlay file with
// which the go command compiles them instead of the originals.
func overlay(root, dir string, texts map[string]string) (string, error) {
	replace := map[string]string{}
	for file, text := range texts {
		edited := filepath.Join(dir, fmt.Sprintf("%d-%s", len(replace), filepath.Base(file)))
		if err := os.WriteFile(edited, []byte(text), 0o600); err != nil {
			return "", fmt.Errorf("write edited %s: %w", file, err)
		}
		replace[filepath.Join(root, filepath.FromSlash(file))] = edited
	}
	data, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return "", fmt.Errorf("write overlay: %w", err)
	}
	name := filepath.Join(dir, "overlay.json")
	if err := os.WriteFile(name, data, 0o600); err != nil {
		return "", fmt.Errorf("write overlay: %w", err)
	}
	return name, nil
}

// mutate returns the edited text of every file that a mutant touches.
func mutate(root string, m Mutant) (map[string]string, error) {
	texts := map[string]string{}
	for _, e := range m.Edits {
		text, ok := texts[e.File]
		if !ok {
			original, err := readSource(root, e.File)
			if err != nil {
				return nil, fmt.Errorf("mutant %s: %w", m.Name, err)
			}
			text = original
		}
		text, err := e.apply(text)
		if err != nil {
			return nil, fmt.Errorf("mutant %s: %w", m.Name, err)
		}
		texts[e.File] = text
	}
	return texts, nil
}

// readSource returns the text of a file, by its path in the module.
func readSource(root, file string) (string, error) {
	data, err := os.ReadFile(filepath.Join(root, filepath.FromSlash(file)))
	if err != nil {
		return "", fmt.Errorf("read source: %w", err)
	}
	return string(data), nil
}
