// Package zonedata identifies the time zone database that this process uses, and fingerprints its zones.
//
// Time zone rules change a few times a year, so nodes with different tzdata versions can disagree about when a
// customer's month ends. Package time looks for a zone in this order: the directory or ZIP file in $ZONEINFO, the
// system directories, and the embedded copy.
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

// systemDirs mirrors the search path of package time.
var systemDirs = []string{"/usr/share/zoneinfo", "/usr/share/lib/zoneinfo", "/usr/lib/locale/TZ", "/etc/zoneinfo"}

// Source describes the data in use, like "2026f in /usr/share/zoneinfo". The error says why ZONEINFO has no effect.
func Source() (string, error) { return source(os.Getenv("ZONEINFO"), systemDirs) }

func source(override string, dirs []string) (description string, overrideErr error) {
	if override != "" {
		description, overrideErr = describe(override)
		if overrideErr == nil {
			return description, nil
		}
	}
	for _, dir := range dirs {
		if description, err := describe(dir); err == nil {
			return description, overrideErr
		}
	}
	return "the copy in " + runtime.Version(), overrideErr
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

// hasZones reports whether files contains any zone. It runs on every status request, so it avoids listing directories
// if it can.
func hasZones(files fs.FS) bool {
	if _, err := fs.Stat(files, "America/Vancouver"); err == nil {
		return true
	}
	zones, _ := fs.Glob(files, "[AEP]*/*") // Africa, Europe, Pacific and so on
	return len(zones) > 0
}

// version returns the IANA release, read from the first line of tzdata.zi or +VERSION.
func version(files fs.FS) string {
	for _, name := range []string{"tzdata.zi", "+VERSION"} {
		f, err := files.Open(name)
		if err != nil {
			continue
		}
		lines := bufio.NewScanner(f)
		lines.Scan()
		_ = f.Close() // read-only
		if text := strings.TrimPrefix(lines.Text(), "# version "); text != "" && len(text) < 40 {
			return text
		}
	}
	return "an unknown version"
}

// Digest hashes a zone's UTC offsets for two years from the start of the current month. Earlier differences are
// ignored, because they can no longer move a period boundary.
func Digest(zone *time.Location, now time.Time) string {
	year, month, _ := now.UTC().Date()
	from := time.Date(year, month, 1, 0, 0, 0, 0, time.UTC)
	until := from.AddDate(2, 0, 0)
	sum := sha256.New()
	last := 0
	for at := from; at.Before(until); {
		local := at.In(zone)
		// Skip transitions that do not change the offset.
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
