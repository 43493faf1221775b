// Package rulesview has what quoratectl prints of rules: their problems, their history, and what an edit changes.
//
// A function ToX turns an answer of the cluster into the type X. Its JSON and YAML are for scripts, and its method Draw
// prints it for people.
package rulesview
