package backup

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// file is a backup as it is stored. Release 0.1.0 writes none of the other fields and ignores them, so it can read
// the backup of a cluster whose version it knows.
type file struct {
	Backup
	ClusterVersion quota.ClusterVersion `json:"cluster_version"`
	Release        string               `json:"release"` // of quorate, for people
	Checksum       string               `json:"checksum"`
}

// unchecked is the checksum of a file that somebody has changed on purpose.
const unchecked = "none"

// accountsField is the name of Backup.Accounts in the file.
const accountsField = "accounts"

// Encode returns the file of a backup, which names the cluster version and the release that writes it, and has a
// checksum.
func (b *Backup) Encode(release string) ([]byte, error) {
	sorted := slices.Clone(b.Accounts)
	slices.SortFunc(sorted, func(x, y Account) int { return cmp.Compare(x.Key, y.Key) })
	var text bytes.Buffer
	err := b.EncodeTo(&text, release, func(yield func(string, error) bool) {
		for _, a := range sorted {
			line, err := a.MarshalText()
			if !yield(string(line), err) {
				return
			}
		}
	})
	if err != nil {
		return nil, err
	}
	return text.Bytes(), nil
}

// Read reads and checks a backup. It refuses one of which a new cluster would not get everything.
func Read(text []byte) (*Backup, error) { return Decode(bytes.NewReader(text)) }

// Decode is Read for a stream, of which it keeps only the result in memory.
func Decode(r io.Reader) (*Backup, error) {
	s, err := split(r)
	var f file
	if err == nil {
		// This reads the versions even if another field has a wrong type. A later version explains an
		// unreadable account, so that is reported last.
		err = cmp.Or(json.Unmarshal(s.head, &f), s.unreadable)
	}
	switch {
	case f.Format != Format && f.Format != 0:
		return nil, fmt.Errorf("%w: it has format %d, and this version reads format %d. "+
			"Restore it with the version that created it. "+
			"Or start a new cluster, and enter the rules, temporary limits and regions by hand: "+
			"the file contains them as JSON", ErrOtherVersion, f.Format, Format)
	case f.ClusterVersion > quota.NewestVersion:
		return nil, fmt.Errorf("%w: it has cluster version %d, and this release supports up to %d. "+
			"Restore it with the release that created it (%s), or a later one",
			ErrOtherVersion, f.ClusterVersion, quota.NewestVersion, cmp.Or(f.Release, "unknown"))
	case err != nil:
		return nil, fmt.Errorf("%w: %w. Use a complete file written by `quoratectl cluster backup`, in UTF-8", ErrInvalid,
			err)
	}
	f.Version = f.ClusterVersion
	f.Accounts = append(s.accounts, f.Accounts...)
	if err := f.check(s); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrInvalid, err)
	}
	return &f.Backup, nil
}

func (f *file) check(s *stream) error {
	const another = "Use a file written by `quoratectl cluster backup`"
	switch {
	case f.Format == 0:
		return errors.New("it names no format. " + another)
	case f.Cluster == "":
		return errors.New("it names no cluster. " + another)
	case f.Config == 0 && len(f.Regions)+len(f.Rules)+len(f.Limits) == 0:
		return errors.New("it has no rules, no regions and no configuration. " + another)
	}
	strict := json.NewDecoder(bytes.NewReader(s.head))
	strict.DisallowUnknownFields()
	if err := strict.Decode(new(file)); err != nil {
		return fmt.Errorf("%w, whose content would be lost. Correct its name, "+
			"or restore the backup with the release that created it", err)
	}
	if err := f.checkSum(s); err != nil {
		return err
	}
	return cmp.Or(f.checkContent(), f.checkBlocks(), f.checkTombstones(), f.checkLines(), f.checkEvents(),
		f.checkAccounts())
}

func (f *file) checkSum(s *stream) error {
	sum, err := s.checksum()
	what := "its checksum does not match, so it was changed or damaged"
	switch {
	case err != nil:
		return err
	case f.Checksum == sum, f.Checksum == unchecked:
		return nil
	case f.Checksum == "" && f.ClusterVersion == 0 && f.Release == "": // of release 0.1.0
		return nil
	case f.Checksum == "":
		what = "its checksum is missing"
	}
	return fmt.Errorf(`%s. Use another copy. If you edited it on purpose, set "checksum": %q`, what, unchecked)
}

// checkContent gives the rules and limits to a ledger, as the new cluster will.
func (b *Backup) checkContent() error {
	res := ledger.New().Apply(1, ledger.Batch{Ops: []ledger.Op{
		ledger.Found{Cluster: b.Cluster, Version: b.Version}, ledger.SetRules{Sources: b.Sources()}, ledger.SetLimits{Set: b.KeyLimits()},
	}})
	if errors.Is(res.Err(1), ledger.ErrNeedsUpgrade) {
		return fmt.Errorf(`its rules need a later cluster version than %d. Correct "cluster_version", or use another copy`, b.Version.OrFirst())
	}
	if err := res.Err(2); err != nil {
		return fmt.Errorf(`"limits": %w. Correct them, or use another copy`, err)
	}
	return errors.Join(res.Errs...)
}
