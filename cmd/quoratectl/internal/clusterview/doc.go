// Package clusterview has what quoratectl prints of regions and upgrades.
//
// A function ToX turns an answer of the cluster into the type X. Its JSON and YAML are for scripts, and its method Draw
// prints it for people.
package clusterview
