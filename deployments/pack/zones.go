package main

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
)

// addZones puts the time zones of a folder where programs look for them. Those that Go compiles in are as old as its
// release, which can be a year.
func addZones(files tree, folder string) error {
	const place = "usr/share/zoneinfo/"
	zones := os.DirFS(folder)
	err := fs.WalkDir(zones, ".", func(path string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() {
			return err
		}
		text, err := fs.ReadFile(zones, path)
		if bytes.HasPrefix(text, []byte("TZif")) || path == "tzdata.zi" { // that one names the version
			files[place+path] = entry{text: text}
		}
		return err
	})
	if err == nil && files[place+"Europe/London"].text == nil {
		err = fmt.Errorf("%s has no time zones", folder)
	}
	return err
}
