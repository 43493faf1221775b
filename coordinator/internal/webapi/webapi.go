// Package webapi serves the services for billing systems as HTTP and JSON. It decides nothing: each call goes to the leader's gRPC
// service, in the name of the certificate that the caller has shown.
//
// `make proto` generates the folder quorate and a Swagger file from proto/http.yaml. That file is served as OpenAPI 3.
package webapi

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"mime"
	"net"
	"net/http"
	"strings"

	"github.com/grpc-ecosystem/grpc-gateway/v2/runtime"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protojson"

	"github.com/quorate/quorate/coordinator/identity"
	routes "github.com/quorate/quorate/coordinator/internal/webapi/quorate/v1"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// ForHeader has the identity in whose name a coordinator calls.
const ForHeader = "quorate-for"

// maxBody bounds a request.
const maxBody = 8 << 20

// JSON is the form of messages in answers and webhooks.
var JSON = protojson.MarshalOptions{UseProtoNames: true, EmitDefaultValues: true}

// handler checks who calls, and passes the request to the generated routes.
type handler struct {
	routes *runtime.ServeMux
	// trustDomain is empty without TLS.
	trustDomain string
}

// New returns the API. With a trust domain, callers must have shown a verified certificate of it. Without one, the API is only for
// programs of this machine.
func New(leader grpc.ClientConnInterface, trustDomain string) (http.Handler, error) {
	h := &handler{trustDomain: trustDomain, routes: runtime.NewServeMux(
		runtime.WithMarshalerOption(runtime.MIMEWildcard, &runtime.JSONPb{MarshalOptions: JSON}),
		runtime.WithIncomingHeaderMatcher(func(name string) (string, bool) {
			return quoratev1.UserHeader, strings.EqualFold(name, quoratev1.UserHeader)
		}),
		runtime.WithOutgoingHeaderMatcher(func(string) (string, bool) { return "", false }),
		runtime.WithMetadata(func(_ context.Context, r *http.Request) metadata.MD {
			if r.TLS == nil {
				return nil
			}
			id, _ := identity.Peer(*r.TLS, trustDomain) // ServeHTTP has checked it
			return metadata.Pairs(ForHeader, id.Path())
		}),
		runtime.WithRoutingErrorHandler(noRoute),
		runtime.WithDisablePathLengthFallback(),
	)}
	ctx := context.Background()
	return h, errors.Join(
		routes.RegisterCustomersHandlerClient(ctx, h.routes, quoratev1.NewCustomersClient(leader)),
		routes.RegisterPeriodsHandlerClient(ctx, h.routes, quoratev1.NewPeriodsClient(leader)),
		routes.RegisterErasuresHandlerClient(ctx, h.routes, quoratev1.NewErasuresClient(leader)),
		routes.RegisterBlocksHandlerClient(ctx, h.routes, quoratev1.NewBlocksClient(leader)),
		h.routes.HandlePath(http.MethodGet, "/openapi.json", serveOpenAPI),
	)
}

func (h *handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if err := h.admit(r); err != nil {
		runtime.HTTPError(r.Context(), h.routes, &runtime.JSONPb{MarshalOptions: JSON}, w, r, err)
		return
	}
	r.Body = http.MaxBytesReader(w, countParts(r), maxBody)
	h.routes.ServeHTTP(w, r)
}

// Forbid answers with 403, in the form of the API's other errors.
func Forbid(w http.ResponseWriter, r *http.Request, why error) {
	err := status.Error(codes.PermissionDenied, why.Error())
	runtime.HTTPError(r.Context(), runtime.NewServeMux(), &runtime.JSONPb{MarshalOptions: JSON}, w, r, err)
}

// admit returns why a request is refused. A web page can reach a loopback address, so it must not pass for a program.
func (h *handler) admit(r *http.Request) error {
	if h.trustDomain != "" {
		if r.TLS == nil {
			return status.Error(codes.Unauthenticated, "TLS is required")
		}
		if _, err := identity.Peer(*r.TLS, h.trustDomain); err != nil {
			return status.Errorf(codes.PermissionDenied,
				"%v. Create a certificate with `quoratectl certs issue billing/NAME`", err)
		}
	} else if !IsLoopback(hostOf(r)) {
		return status.Errorf(codes.PermissionDenied, "without TLS, the API is served only at localhost, not at %.100q",
			r.Host)
	}
	kind, _, _ := mime.ParseMediaType(r.Header.Get("Content-Type"))
	switch {
	case r.Method != http.MethodPost:
		return cmp.Or(checkQuery(r.URL), expandPairs(r.URL))
	case kind != "application/json":
		return withStatus(http.StatusUnsupportedMediaType,
			"send a JSON body with the header `Content-Type: application/json`")
	case r.URL.RawQuery != "":
		return status.Error(codes.InvalidArgument, "a POST must not have a query string; put all fields in the JSON body")
	case r.ContentLength > maxBody:
		return withStatus(http.StatusRequestEntityTooLarge,
			fmt.Sprintf("the body has %d bytes, but the maximum is %d; split the request", r.ContentLength, maxBody))
	}
	return nil
}

func withStatus(code int, text string) error {
	return &runtime.HTTPStatusError{HTTPStatus: code, Err: status.Error(codes.InvalidArgument, text)}
}

func noRoute(ctx context.Context, mux *runtime.ServeMux, m runtime.Marshaler, w http.ResponseWriter, r *http.Request, code int) {
	runtime.HTTPError(ctx, mux, m, w, r,
		withStatus(code, fmt.Sprintf("no route for %.10s %.100q; /openapi.json has the routes", r.Method, r.URL.Path)))
}

func hostOf(r *http.Request) string {
	if host, _, err := net.SplitHostPort(r.Host); err == nil {
		return host
	}
	return strings.Trim(r.Host, "[]")
}

// IsLoopback reports whether a host is this machine for everybody.
func IsLoopback(host string) bool {
	return strings.EqualFold(host, "localhost") || net.ParseIP(host).IsLoopback()
}
