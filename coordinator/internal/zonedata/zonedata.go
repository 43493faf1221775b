// Package zonedata says which time zone data this process uses, and what that makes of a zone.
//
// Governments change their clocks a few times a year. Nodes with data of different age then disagree about when a
// customer's month ends. Package time takes a zone from the first of these that has it: the folder or ZIP file in the
// variable ZONEINFO, the folder of the system, and the copy that is compiled in.
package zonedata

import (
	"archive/zip"
	"bufio"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"runtime"
	"slices"
	"strings"
	"time"
)

// systemFolders are those of package time, in its order.
var systemFolders = []string{"/usr/share/zoneinfo", "/usr/share/lib/zoneinfo", "/usr/lib/locale/TZ", "/etc/zoneinfo"}

// Source describes the data in use, like "2026f in /usr/share/zoneinfo". The error says why ZONEINFO has no effect.
func Source() (string, error) { return source(os.Getenv("ZONEINFO"), systemFolders) }

func source(chosen string, folders []string) (about string, unused error) {
	if chosen != "" {
		if about, unused = describe(chosen); unused == nil {
			return about, nil
		}
	}
	for _, folder := range folders {
		if about, err := describe(folder); err == nil {
			return about, unused
		}
	}
	return "the copy in " + runtime.Version(), unused
}

func describe(path string) (string, error) {
	files := os.DirFS(path)
	if strings.HasSuffix(path, ".zip") {
		archive, err := zip.OpenReader(path)
		if err != nil {
			return "", fmt.Errorf("read %s: %w", path, err)
		}
		defer archive.Close()
		if slices.ContainsFunc(archive.File, func(f *zip.File) bool { return f.Method != zip.Store }) {
			return "", fmt.Errorf("%s is compressed; create it with zip -0", path)
		}
		files = archive
	}
	if !hasZones(files) {
		return "", errors.New(path + " has no files like America/Vancouver")
	}
	return version(files) + " in " + path, nil
}

// hasZones reports whether there is any zone. Each status of a node asks, so it lists folders only if it must.
func hasZones(files fs.FS) bool {
	if _, err := fs.Stat(files, "America/Vancouver"); err == nil {
		return true
	}
	zones, _ := fs.Glob(files, "[AEP]*/*") // Africa, Europe, Pacific and so on
	return len(zones) > 0
}

// version returns the release of the IANA database, from the first line of one of the files that name it.
func version(files fs.FS) string {
	for _, name := range []string{"tzdata.zi", "+VERSION"} {
		f, err := files.Open(name)
		if err != nil {
			continue
		}
		lines := bufio.NewScanner(f)
		lines.Scan()
		_ = f.Close() // it was only read
		if text := strings.TrimPrefix(lines.Text(), "# version "); text != "" && len(text) < 40 {
			return text
		}
	}
	return "an unknown version"
}

// Digest is equal for two zones if their clocks agree from the start of now's month for two years. What differs before
// that moves no period any more.
func Digest(zone *time.Location, now time.Time) string {
	year, month, _ := now.UTC().Date()
	from := time.Date(year, month, 1, 0, 0, 0, 0, time.UTC)
	until := from.AddDate(2, 0, 0)
	sum := sha256.New()
	last := 0
	for at := from; at.Before(until); {
		local := at.In(zone)
		// A file may also have bounds at which only a name changes, or nothing.
		if _, offset := local.Zone(); offset != last {
			fmt.Fprintln(sum, at.Sub(from), offset)
			last = offset
		}
		_, end := local.ZoneBounds()
		if end.IsZero() {
			break
		}
		if !end.After(at) { // on the last day of a leap year
			end = at.Add(time.Hour)
		}
		at = end
	}
	return fmt.Sprintf("%.6x", sum.Sum(nil))
}
