// Package protoconv converts between the protobuf messages of proto/quorate/v1 and the types of package quota. A
// decoder checks all that a peer has sent, so that the core can trust its values.
package protoconv
