// Package scale has the benchmark of `make bench-scale`. It times each command, route and console page on a small
// cluster and on one with ten times the data, to find those whose cost grows faster than their answer.
package scale
