// Package arch holds the import rules of the repository; its test enforces them.
//
// Pure packages take values and return values. So the simulator can run them in virtual time,
// and the same seed gives the same run. Each adapter knows one technology and no other adapter,
// so that it can be replaced. The rules also say which packages a binary must not contain.
package arch
