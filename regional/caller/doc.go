// Package caller turns an incoming call into a request to the rate limit: who calls, and what it
// costs. The middleware for net/http (httplimit) and the interceptors for gRPC (grpclimit) share
// it.
//
//	call ──► keys ──► descriptors ──► Decide ──► Answer
//	           │                         │
//	           └─ missing: Refuse,       └─ nothing decided: Deny, Admit
//	              Skip, Share or Else
//
// A client that wants to escape its limit can choose what its calls contain. So the application must
// choose what happens if a value is missing (case K90). A forwarded address counts only if trusted
// proxies sent it (K88). An IPv6 network is one caller (K89). Values are
// counted as gateways send them, so that a caller has one bucket everywhere. Only bytes that are not UTF-8
// are percent-encoded. The rules say which values are secrets (hash_value, K97).
package caller
