// Package webapi is the HTTP/JSON gateway for billing systems. It forwards each call to the leader's gRPC service, on
// behalf of the identity in the client certificate.
//
// `make proto` generates the quorate directory and a Swagger file from proto/http.yaml. The Swagger file is served as
// OpenAPI 3.
package webapi

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"mime"
	"net"
	"net/http"
	"regexp"
	"strings"

	"github.com/grpc-ecosystem/grpc-gateway/v2/runtime"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protojson"

	"github.com/quorate/quorate/coordinator/identity"
	routes "github.com/quorate/quorate/coordinator/internal/webapi/quorate/v1"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// ForHeader carries the identity on whose behalf a coordinator forwards a call.
const ForHeader = "quorate-for"

// maxBodyBytes limits the size of a request body.
const maxBodyBytes = 8 << 20

// JSON holds the encoding options for responses and webhook payloads.
var JSON = protojson.MarshalOptions{UseProtoNames: true, EmitDefaultValues: true}

// handler authenticates the caller, and passes the request to the generated routes.
type handler struct {
	routes *runtime.ServeMux
	// trustDomain is empty without TLS.
	trustDomain string
}

// New returns the API handler. If trustDomain is set, callers must present a verified certificate from it. Otherwise
// the API serves only local clients.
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
		runtime.WithErrorHandler(explainError),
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
	if err := h.checkRequest(r); err != nil {
		runtime.HTTPError(r.Context(), h.routes, &runtime.JSONPb{MarshalOptions: JSON}, w, r, err)
		return
	}
	r.Body = http.MaxBytesReader(w, countParts(r), maxBodyBytes)
	h.routes.ServeHTTP(w, r)
}

// Forbid responds with 403, in the API's error format.
func Forbid(w http.ResponseWriter, r *http.Request, reason error) {
	err := status.Error(codes.PermissionDenied, reason.Error())
	runtime.HTTPError(r.Context(), runtime.NewServeMux(), &runtime.JSONPb{MarshalOptions: JSON}, w, r, err)
}

// checkRequest authenticates and validates r. A web page can also reach a loopback address, so it must not be mistaken
// for a local client.
func (h *handler) checkRequest(r *http.Request) error {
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
	mediaType, _, _ := mime.ParseMediaType(r.Header.Get("Content-Type"))
	switch {
	case r.Method != http.MethodPost:
		return cmp.Or(checkQuery(r.URL), expandPairs(r.URL))
	case mediaType != "application/json":
		return withStatus(http.StatusUnsupportedMediaType,
			"send a JSON body with the header `Content-Type: application/json`")
	case r.URL.RawQuery != "":
		return status.Error(codes.InvalidArgument, "a POST must not have a query string; put all fields in the JSON body")
	case r.ContentLength > maxBodyBytes:
		return withStatus(http.StatusRequestEntityTooLarge,
			fmt.Sprintf("the body has %d bytes, but the maximum is %d; split the request", r.ContentLength, maxBodyBytes))
	}
	return nil
}

func withStatus(code int, text string) error {
	return &runtime.HTTPStatusError{HTTPStatus: code, Err: status.Error(codes.InvalidArgument, text)}
}

// limitTooLarge matches the decoder's error for a custom limit that does not fit its field.
var limitTooLarge = regexp.MustCompile(`invalid value for uint32 field limit: "?(\d{10,40})\b`)

// explainError writes an error. It rewords that of the decoder for too large a limit, which names only a Go type.
func explainError(
	ctx context.Context, mux *runtime.ServeMux, m runtime.Marshaler, w http.ResponseWriter, r *http.Request, err error,
) {
	if found := limitTooLarge.FindStringSubmatch(err.Error()); found != nil {
		err = status.Errorf(codes.InvalidArgument, "the limit is %s, but must be at most %d; %s",
			found[1], quota.MaxWhole, quota.LargerUnits)
	}
	runtime.DefaultHTTPErrorHandler(ctx, mux, m, w, r, err)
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

// IsLoopback reports whether host is localhost or a loopback IP address.
func IsLoopback(host string) bool {
	return strings.EqualFold(host, "localhost") || net.ParseIP(host).IsLoopback()
}
