package grpcserver_test

import (
	"path"
	"strings"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/quorate/quorate/coordinator/identity"
	"github.com/quorate/quorate/coordinator/identity/identitytest"
	"github.com/quorate/quorate/coordinator/internal/rpc/grpcserver"
	"github.com/quorate/quorate/coordinator/internal/rpc/rpctest"
	v1 "github.com/quorate/quorate/proto/quorate/v1"
)

// serveTLS returns a server, and a function that connects to it with an identity.
func serveTLS(t *testing.T, revoked *identity.Revocations) (*grpcserver.Server, func(who string) *grpc.ClientConn) {
	ca := identitytest.New(t)
	_, s, plain := rpctest.Serve(t, func(cfg *grpcserver.Config) {
		cfg.TLS = ca.Server("coordinator/n1")
		cfg.Reflection = true
		cfg.Revoked = revoked
	})
	return s, func(who string) *grpc.ClientConn { return rpctest.As(t, plain.Target(), ca, who) }
}

// requestIn builds a request for method in domain, and reports whether it has a domain field.
func requestIn(t *testing.T, method, domain string) (req proto.Message, hasDomain bool) {
	name := protoreflect.FullName(strings.ReplaceAll(method[1:], "/", "."))
	d, err := protoregistry.GlobalFiles.FindDescriptorByName(name)
	if err != nil {
		t.Fatal(err)
	}
	kind, _ := protoregistry.GlobalTypes.FindMessageByName(d.(protoreflect.MethodDescriptor).Input().FullName())
	m := kind.New()
	req = m.Interface()
	if key := m.Descriptor().Fields().ByName("key"); key != nil && key.Message() != nil {
		m = m.Mutable(key).Message()
	}
	field := m.Descriptor().Fields().ByName("domain")
	if field != nil {
		m.Set(field, protoreflect.ValueOfString(domain))
	}
	return req, field != nil
}

func wantDenied(t *testing.T, what string, err error, text string) {
	t.Helper()
	if status.Code(err) != codes.PermissionDenied || !strings.Contains(err.Error(), text) {
		t.Errorf("%s: have %v, want a refusal with %q", what, err, text)
	}
}

// Whoever adds an RPC must decide what a scoped caller may do with it.
func TestEveryMethodHasARuleForScopedCallers(t *testing.T) {
	s, connect := serveTLS(t, nil)
	team := connect("operator/shop/ci")
	app := connect("client/app")
	id := identity.ID{Role: identity.Operator, Scope: "shop", Name: "ci"}
	for service, info := range s.Services() {
		for _, m := range info.Methods {
			method := path.Join("/", service, m.Name)
			rule, ok := grpcserver.ScopeRules[method]
			if !ok {
				t.Errorf("%s is not in scopeRules of scope.go: what may a scoped caller do?", method)
			}
			foreign, hasDomain := requestIn(t, method, "shop/eu")
			wantDenied(t, method, app.Invoke(t.Context(), method, foreign, new(emptypb.Empty)), "client app")
			if hasDomain || rule == grpcserver.ClusterWide {
				wantDenied(t, method, team.Invoke(t.Context(), method, foreign, new(emptypb.Empty)), "domain shop")
			}
			own, _ := requestIn(t, method, "shop")
			if err := grpcserver.Confine(id, method, own); (err != nil) != (rule == grpcserver.ClusterWide) {
				t.Errorf("%s in the caller's domain: have %v", method, err)
			}
			all, _ := requestIn(t, method, "")
			if grpcserver.Confine(id, method, all) == nil && !proto.Equal(all, own) {
				t.Errorf("%s accepts a request for all domains", method)
			}
		}
	}
	wantDenied(t, "a method without a rule", grpcserver.Confine(id, "/quorate.v1.New/Method", nil), "domain shop")
}

func TestRawKeysDoNotEscapeAScope(t *testing.T) {
	_, connect := serveTLS(t, nil)
	c := v1.NewAdminClient(connect("reader/shop/bob"))
	for _, req := range []*v1.ExplainRequest{
		{Domain: "shop", Key: []byte("pay|user=ann")},
		{Domain: "pay", Key: []byte("shop|user=ann"), Entries: []*v1.Entry{{Key: "user", Value: "ann"}}},
	} {
		_, err := c.Explain(t.Context(), req)
		wantDenied(t, req.String(), err, `"pay"`)
	}
	_, err := c.Activity(t.Context(), &v1.ActivityRequest{Key: []byte("pay|user=ann")})
	wantDenied(t, "activity", err, `"pay"`)
}

// ruleFiles builds sources from alternating names and contents.
func ruleFiles(pairs ...string) (all []*v1.Source) {
	for i := 0; i < len(pairs); i += 2 {
		all = append(all, &v1.Source{Name: pairs[i], Text: pairs[i+1]})
	}
	return all
}

func TestAScopedEditTouchesNoOtherDomain(t *testing.T) {
	_, connect := serveTLS(t, nil)
	pay := rpctest.RulesOf("pay")
	shop := rpctest.RulesOf("shop")
	first := &v1.ApplyRulesRequest{Sources: ruleFiles("a", pay+"\n---\n"+shop)}
	if _, err := v1.NewAdminClient(connect("operator/ann")).ApplyRules(t.Context(), first); err != nil {
		t.Fatal(err)
	}
	pay += "\n"
	c := v1.NewAdminClient(connect("operator/shop/ci"))
	for what, files := range map[string][]*v1.Source{
		"removes it":           ruleFiles("a", shop),
		"renames its file":     ruleFiles("b", pay, "c", shop),
		"edits a comment":      ruleFiles("a", pay+"# x\n", "c", shop),
		"adds a domain":        ruleFiles("a", pay, "c", rpctest.RulesOf("shop/eu")),
		"adds an empty part":   ruleFiles("a", pay, "c", "{domain: pay, merge: true}"),
		"hides a part":         ruleFiles("a", pay, "c", "domain: shop\r---\r{domain: pay, merge: true}"),
		"leaves the directory": ruleFiles("a", pay, "../c", shop),
	} {
		_, err := c.ApplyRules(t.Context(), &v1.ApplyRulesRequest{Sources: files})
		wantDenied(t, what, err, "domain shop")
		_, err = c.PreviewRules(t.Context(), &v1.PreviewRulesRequest{Sources: files})
		wantDenied(t, what, err, "domain shop")
	}
	own := &v1.ApplyRulesRequest{Sources: ruleFiles("a", pay, "c", "{domain: shop, allow_override: false}")}
	if resp, err := c.ApplyRules(t.Context(), own); resp.GetRulesVersion() != 2 {
		t.Errorf("its own domain: have %v, %v", resp, err)
	}
}

func TestAnEditIsRebasedOntoOtherDomainsOnly(t *testing.T) {
	_, connect := serveTLS(t, nil)
	for _, tt := range []struct {
		domain string
		rebase bool
		want   codes.Code
	}{{"a", true, codes.OK}, {"b", false, codes.Aborted}, {"b", true, codes.OK}, {"a", true, codes.Aborted}} {
		_, err := v1.NewAdminClient(connect("operator/"+tt.domain+"/ci")).ApplyRules(t.Context(), &v1.ApplyRulesRequest{
			Sources: ruleFiles("limits.yaml", rpctest.RulesOf(tt.domain)), IfVersion: new(uint64(0)), Rebase: tt.rebase,
		})
		if status.Code(err) != tt.want {
			t.Errorf("%+v: have %v", tt, err)
		}
	}
	have, err := v1.NewAdminClient(connect("reader/a/bob")).GetRules(t.Context(), &v1.GetRulesRequest{})
	if len(have.GetSources()) != 2 || have.GetCallerDomain() != "a" {
		t.Errorf("have %v, %v, want both domains", have, err)
	}
}

func TestARevocationEndsAnOpenStream(t *testing.T) {
	revoked := new(identity.Revocations)
	_, connect := serveTLS(t, revoked)
	stream := rpctest.Open(t, connect("agent/eu/a1"))
	rpctest.Exchange(t, stream, rpctest.Request(1, "a1"))
	revoked.Load(func() (string, error) { return "agent/eu/a1", nil })
	stream.Send(rpctest.Request(2, "a1"))
	_, err := stream.Recv()
	wantDenied(t, "the next sync", err, "agent/eu/a1 is revoked")
}
