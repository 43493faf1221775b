package coordinator

import (
	"log/slog"
	"slices"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/rules/lint"
)

// Nobody runs `quoratectl rules validate` on rules from a directory or xDS, so each node logs its warnings, and the
// leader gives them to `doctor`.

// ruleWarnings are those of one version of the rules.
type ruleWarnings struct {
	version uint64
	doubts  []string
	// skipped has the files that the source leaves out. They can change without the rules, and readSource logs them.
	skipped []string
}

// warn finds and logs the warnings about the source's documents, once for each version in which they are in force.
func (r *ruleSync) warn() {
	var now ledger.Config
	r.node.fsm.View(func(l *ledger.Ledger) { now = *l.Current() })
	if !slices.Equal(now.Sources, r.want) {
		return
	}
	w := &ruleWarnings{version: now.RulesVersion, skipped: linesOf(r.skipped)}
	if last := r.warnings.Load(); last != nil && last.version == w.version {
		w.doubts = last.doubts
	} else {
		w.doubts = linesOf(lint.Doubts(r.set))
		for _, doubt := range w.doubts {
			r.node.log.Warn("a rule may not do what was meant", slog.String("source", r.source.String()),
				slog.Uint64("rules_version", w.version), slog.String("warning", doubt))
		}
	}
	r.warnings.Store(w)
}

func linesOf(problems rules.Problems) (lines []string) {
	for _, p := range problems {
		lines = append(lines, p.String())
	}
	return lines
}

// Warnings implements adminapi.SourcedRules.
func (r *ruleSync) Warnings(rulesVersion uint64) []string {
	w := r.warnings.Load()
	if w == nil || w.version != rulesVersion {
		return nil
	}
	return slices.Concat(w.skipped, w.doubts)
}
