package rules

// LintDoubts is lint.Doubts, which the tests of this package cannot import. lint_test.go sets it.
var LintDoubts func(*Set) Problems
