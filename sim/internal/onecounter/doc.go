// Package onecounter is the home of the model test: in a healthy cluster, a limit behaves like one counter.
//
// The models, ratemodel and budgetmodel, restate the manual. They import no package of the product, and learn only what
// operators have typed and what callers were answered. Package edits drives the first, and package fasttime the second.
package onecounter
