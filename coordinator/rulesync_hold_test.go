package coordinator

import (
	"log/slog"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/bubbletest"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// creditCluster has the rules monthly from a directory, and a customer with credit.
type creditCluster struct {
	*cluster
	file string
	log  *logBuffer
}

var annsKeys = map[string]string{"user": "ann"}

func newCreditCluster(t *testing.T, size int) creditCluster {
	c := creditCluster{file: filepath.Join(t.TempDir(), "api.yaml"), log: &logBuffer{}}
	write(t, c.file, monthly)
	c.cluster = newCluster(t, size, func(cfg *Config) {
		cfg.Rules = polled{rulesIn(filepath.Dir(c.file))}
		cfg.Logger = slog.New(slog.NewTextHandler(c.log, nil))
	})
	inForce(t, c.leader().node, "api")
	order := &quoratev1.TopUpCustomerRequest{Domain: "api", Keys: annsKeys, Amount: 5, Id: "order"}
	if _, err := quoratev1.NewCustomersClient(dial(t, c.leader())).TopUpCustomer(t.Context(), order); err != nil {
		t.Fatal(err)
	}
	return c
}

// renameDomain makes an edit that strands the customer, and waits until the leader holds it.
func (c creditCluster) renameDomain() {
	write(c.t, c.file, strings.Replace(monthly, "api", "shop", 1))
	eventually(c.t, "the edit is held", func() bool { return c.log.count("run `quoratectl rules accept`") > 0 })
	time.Sleep(2 * time.Second)
	inForce(c.t, c.leader().node, "api")
}

func (c creditCluster) accept(dryRun bool) (*quoratev1.AcceptRulesResponse, error) {
	req := &quoratev1.AcceptRulesRequest{DryRun: dryRun}
	c.leader().node.fsm.View(func(l *ledger.Ledger) { req.IfVersion = l.Current().RulesVersion })
	return quoratev1.NewHeldRulesClient(dial(c.t, c.leader())).AcceptRules(c.t.Context(), req)
}

func (c creditCluster) wantNothingHeld(why string) {
	c.t.Helper()
	if _, err := c.accept(false); status.Code(err) != codes.FailedPrecondition || !strings.Contains(err.Error(), why) {
		c.t.Errorf("have %v, want %q", err, why)
	}
}

func TestAnEditThatStrandsAccountsWaitsForAnOperator(t *testing.T) {
	bubbletest.Run(t, func(t *testing.T) {
		c := newCreditCluster(t, 3)
		c.wantNothingHeld("strand no account")
		c.renameDomain()
		if problem := c.leader().node.rulesProblem(); !strings.Contains(problem, "quoratectl rules accept") {
			t.Errorf("the leader tells doctor %q", problem)
		}
		if a, err := c.accept(true); err != nil || a.GetEffect().GetStranded().GetAccounts() != 1 {
			t.Errorf("the dry run has %v, %v", a, err)
		}

		c.kill(c.leader())
		time.Sleep(2 * time.Second)
		inForce(t, c.leader().node, "api")
		if _, err := c.accept(false); err != nil {
			t.Fatal(err)
		}
		inForce(t, c.leader().node, "shop")
		eventually(t, "the alert ends", func() bool { return !c.leader().node.rules.failed.Load() })
	})
}

func TestAHeldEditEndsWithItsCause(t *testing.T) {
	bubbletest.Run(t, func(t *testing.T) {
		c := newCreditCluster(t, 1)
		c.renameDomain()
		write(t, c.file, "domain: [")
		time.Sleep(time.Second)
		c.wantNothingHeld("cannot load the rules")

		c.renameDomain()
		removal := &quoratev1.RemoveCustomerRequest{Domain: "api", Keys: annsKeys, Force: true}
		if _, err := quoratev1.NewCustomersClient(dial(t, c.leader())).RemoveCustomer(t.Context(), removal); err != nil {
			t.Fatal(err)
		}
		time.Sleep(recheckHold)
		inForce(t, c.leader().node, "shop")
	})
}
