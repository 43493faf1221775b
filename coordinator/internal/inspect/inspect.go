// Package inspect gives package nodetest a side of a node that package coordinator does not export.
package inspect

import "github.com/quorate/quorate/coordinator/internal/rpc"

// Backend returns what the gRPC services call of a *coordinator.Node. Package coordinator sets it.
var Backend func(node any) rpc.Node
