package settings

import (
	"os"
	"reflect"
	"sync"
)

// Reread returns a function that rereads a secret's file, so that the secret can be rotated without a restart. It
// returns nil unless the last Load read the key from a regular file. While the file is missing or empty, the function
// returns the last good value. It is safe for concurrent use.
func (s *Settings) Reread(key string) func() string {
	f := s.fromRegularFile(key)
	if f == nil {
		return nil
	}
	var mu sync.Mutex
	path := f.path
	text := f.text()
	last := &field{secret: f.secret, value: reflect.ValueOf(&text).Elem()}
	return func() string {
		mu.Lock()
		defer mu.Unlock()
		_ = last.setFromFile(path, "", "") // on error, text keeps its previous value
		return text
	}
}

// SecretFile returns the regular file from which the last Load read a secret, or "".
func (s *Settings) SecretFile(key string) string {
	if f := s.fromRegularFile(key); f != nil {
		return f.path
	}
	return ""
}

func (s *Settings) fromRegularFile(key string) *field {
	for _, f := range s.fields {
		if f.key != key || f.path == "" {
			continue
		}
		if info, err := os.Stat(f.path); err == nil && info.Mode().IsRegular() { // a pipe can be read only once
			return f
		}
	}
	return nil
}
