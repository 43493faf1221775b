package settings

import (
	"os"
	"reflect"
	"sync"
)

// Reread returns a function that reads the file of a secret again, for one that changes while the process runs. It is nil unless the
// last Load took the key from a regular file. While the file is missing or empty, the function returns what it read last. It is safe
// for concurrent use.
func (s *Settings) Reread(key string) func() string {
	for _, f := range s.fields {
		if f.key != key || f.path == "" {
			continue
		}
		if about, err := os.Stat(f.path); err != nil || !about.Mode().IsRegular() {
			return nil // a pipe can be read only once
		}
		var mu sync.Mutex
		path, text := f.path, f.text()
		last := &field{secret: f.secret, value: reflect.ValueOf(&text).Elem()}
		return func() string {
			mu.Lock()
			defer mu.Unlock()
			_ = last.setFromFile(path, "", "") // after a problem the text stays
			return text
		}
	}
	return nil
}
