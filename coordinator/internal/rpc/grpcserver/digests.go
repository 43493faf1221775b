package grpcserver

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/rules"
	v1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Any request that names a customer can do so by the digest of a secret. Commands, the HTTP API and the console all
// come through this port, so the handlers see digests in one form only, and no value that is mistaken for one.

// readDigests returns an interceptor that shortens the digests of a request, or refuses it.
func readDigests(node rpc.Node) grpc.UnaryServerInterceptor {
	return func(ctx context.Context, req any, _ *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (any, error) {
		var r digestReader
		r.read(req)
		if err := r.check(ctx, node, req); err != nil {
			return nil, err
		}
		return handle(ctx, req)
	}
}

// digestReader shortens the digests of one request.
type digestReader struct{ doubts []markedValue }

// markedValue is a value that has the mark of a digest, and is none.
type markedValue struct {
	rules.Entry
	position string // like "row 3: ", or empty
	// isNew says that the request would store it. Other requests must be able to name whatever is stored.
	isNew bool
}

func (r *digestReader) read(req any) {
	isNew := storesValues(req)
	switch req := req.(type) {
	case *v1.ActivityRequest: // a search may have a part of a digest
		if key, value, ok := strings.Cut(rules.ShortDigest(req.GetFind()), "="); ok {
			req.Find = key + "=" + rules.ShortDigest(value)
		}
	case *v1.ExplainRequest:
		for _, d := range req.GetFurther() {
			r.readNames(d, 0, "", isNew)
		}
	case *v1.ListBlocksRequest:
		for _, name := range req.GetDenying() {
			r.readNames(name, 0, "", isNew)
		}
	case *v1.ImportCustomersRequest:
		for i, row := range req.GetRows() {
			r.readNames(row, i, "row", row.GetAccount() == "") // an exported row names an account that exists
		}
	case interface{ GetKeys() []*v1.BlockKey }:
		for i, key := range req.GetKeys() {
			r.readNames(key, i, "key", isNew)
		}
	case interface{ GetKey() *v1.KeyName }:
		r.readNames(req.GetKey(), 0, "", isNew)
	}
	r.readNames(req, 0, "", isNew)
}

func storesValues(req any) bool {
	switch req.(type) {
	case *v1.AddBlocksRequest, *v1.SetLimitRequest, *v1.SetCustomerRequest, *v1.TopUpCustomerRequest,
		*v1.RenewCustomerRequest:
		return true
	}
	return false
}

// readNames reads the entries and the keys of a message. If it is one of a list, noun says of what.
func (r *digestReader) readNames(m any, index int, noun string, isNew bool) {
	shorten := func(key, value string) string {
		if rules.MayMarkDigest(value) {
			doubt := markedValue{Entry: rules.Entry{Key: key, Value: value}, isNew: isNew}
			if noun != "" {
				doubt.position = fmt.Sprintf("%s %d: ", noun, index+1)
			}
			r.doubts = append(r.doubts, doubt)
		}
		return rules.ShortDigest(value)
	}
	if m, ok := m.(interface{ GetEntries() []*v1.Entry }); ok {
		for _, e := range m.GetEntries() {
			e.Value = shorten(e.GetKey(), e.GetValue())
		}
	}
	if m, ok := m.(interface{ GetKeys() map[string]string }); ok {
		keys := m.GetKeys()
		for _, key := range slices.Sorted(maps.Keys(keys)) {
			keys[key] = shorten(key, keys[key])
		}
	}
}

// check returns the status for the first value that must be a digest.
func (r *digestReader) check(ctx context.Context, node rpc.Node, req any) error {
	if len(r.doubts) == 0 {
		return nil
	}
	var set *rules.Set
	if err := node.Read(ctx, func(v rpc.View) { set = v.Ledger.Current().Rules() }); err != nil {
		return rpc.ToStatus(node, err)
	}
	domains := domainsIn(req)
	for _, doubt := range r.doubts {
		err := set.CheckDigest(domains[len(domains)-1], doubt.Entry)
		if err == nil && doubt.isNew {
			err = rules.CheckDigest(doubt.Entry)
		}
		if err != nil {
			return status.Error(codes.InvalidArgument, doubt.position+err.Error())
		}
	}
	return nil
}
