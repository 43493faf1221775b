package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
)

// file is a file to be written.
type file struct {
	path string
	text []byte
	mode os.FileMode
	// stream takes the place of text if it is set.
	stream io.Reader
}

func (f file) content() io.Reader {
	if f.stream != nil {
		return f.stream
	}
	return bytes.NewReader(f.text)
}

// overwrite writes into a pipe or a device.
func (f file) overwrite() error {
	out, err := os.OpenFile(f.path, os.O_WRONLY|os.O_TRUNC, f.mode)
	if err != nil {
		return err //nolint:wrapcheck // it names the file
	}
	_, err = io.Copy(out, f.content())
	return errors.Join(err, out.Close())
}

// replaceFiles writes all files before it replaces any, so that a full disk costs no old one. A symbolic link stays, and a pipe or
// a device gets the text.
func replaceFiles(files ...file) (err error) {
	moves := map[string]string{}
	defer func() {
		for temp := range moves {
			err = errors.Join(err, os.Remove(temp))
		}
	}()
	for _, f := range files {
		if target, err := filepath.EvalSymlinks(f.path); err == nil {
			f.path = target
		}
		if about, err := os.Stat(f.path); err == nil && !about.Mode().IsRegular() {
			if err := f.overwrite(); err != nil {
				return err
			}
			continue
		}
		temp, err := os.CreateTemp(filepath.Dir(f.path), ".new-*")
		if err != nil {
			return err //nolint:wrapcheck // it names the file
		}
		moves[temp.Name()] = f.path
		_, err = io.Copy(temp, f.content())
		if err = errors.Join(err, temp.Chmod(f.mode), temp.Sync(), temp.Close()); err != nil {
			return fmt.Errorf("write %s: %w", f.path, err)
		}
	}
	for temp, path := range moves {
		if err := os.Rename(temp, path); err != nil {
			return err //nolint:wrapcheck // it names the files
		}
		delete(moves, temp)
	}
	return nil
}
