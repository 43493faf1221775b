//go:build promtool

package samples

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// healthy has the metrics of a cluster without problems, for two hours, with a value every 15 seconds. One agent of
// us lacks Redis, which is no problem of the region while another agent is heard.
const healthy = `
up{job="quorate-coordinator",instance="c1"}                    1x480
up{job="quorate-coordinator",instance="c2"}                    1x480
up{job="quorate-agent",instance="us-1"}                        1x480
quorate_ready{instance="c1"}                                   1x480
quorate_ready{instance="c2"}                                   1x480
quorate_ready{instance="us-1"}                                 1x480
quorate_leading{instance="c1"}                                 1x480
quorate_leading{instance="c2"}                                 0x480
quorate_raft_voters{instance="c1"}                             3x480
quorate_raft_voters{instance="c2"}                             3x480
quorate_raft_voters_answering{instance="c1"}                   3x480
quorate_raft_failure_tolerance{instance="c1"}                  1x480
quorate_terms_led_total{instance="c1"}                         1x480
quorate_terms_led_total{instance="c2"}                         0x200 1x279
quorate_region_silence_seconds{instance="c1",region="us"}      4x480
quorate_region_silence_seconds{instance="c1",region="eu"}      2x480
quorate_region_without_redis{instance="c1",region="us"}        1x480
quorate_region_without_redis{instance="c1",region="eu"}        0x480
quorate_session_connected{instance="us-1"}                     1x480
quorate_decisions_total{decision="over",reason="global_exhausted"}   0+9x480
quorate_decisions_total{decision="over",reason="region_unreachable"} 9x480
quorate_store_breaker_open{instance="us-1"}                    0x480
quorate_config_outstanding_regions{instance="c1"}              0x480
quorate_config_outstanding_regions{instance="c2"}              0x480
quorate_rules_in_force{instance="c1"}                          1x480
quorate_backup_timestamp_seconds{instance="c1"}                0x480
quorate_backup_timestamp_seconds{instance="c2"}                -200000x480
quorate_certificate_expiry_timestamp_seconds{instance="c1",file="a.crt"} 9000000x480
quorate_caller_certificate_expiry_timestamp_seconds{instance="c1",caller="billing/a"} 9000000x480
quorate_caller_certificate_expiry_timestamp_seconds{instance="c2",caller="billing/a"} 1000000x480
quorate_caller_certificate_last_use_timestamp_seconds{instance="c2",caller="billing/a"} 0x480
quorate_tls_handshake_failures_total{instance="c1"}            7x480
quorate_worst_headroom_tokens{instance="c1"}                   0x480
quorate_accounts_used_ratio{instance="c1"}                     0.3x480
quorate_bans_refused_total{instance="c1"}                      9x480
quorate_budget_accounts_forgotten_total{instance="c1"}         9x480
quorate_customer_records_stranded{instance="c1"}               0x480
quorate_budget_accounts{instance="c1"}                         900000x480
quorate_customer_records{instance="c1"}                        500000x480
quorate_store_memory_used_ratio{instance="us-1"}               0.7x480
quorate_shed_requests_total{bottleneck="agent",kind="check"}   0+1x480
quorate_shed_requests_total{bottleneck="agent",kind="cost"}    9x480
quorate_auth_refusals_total{instance="us-1",reason="no_credential"} 9x480
quorate_split_regions{instance="c1"}                           0x480
quorate_store_foreign{instance="us-1"}                         0x480
quorate_budget_doubtful_total{instance="us-1"}                 9x480
quorate_budget_crowded_total{instance="us-1"}                  9x480
quorate_webhook_events_total{instance="c1",outcome="dropped"}  9x480
quorate_webhook_events_total{instance="c1",outcome="failed"}   0+1x480
quorate_webhook_oldest_event_age_seconds{instance="c1"}        120x480
quorate_settlements_once_total{instance="us-1",outcome="dropped"}  9x480
quorate_settlements_once_total{instance="us-1",outcome="deferred"} 0+1x480
quorate_store_unreadable_records_total{instance="us-1"}        9x480
quorate_local_first_requests_total{instance="us-1",counted="everywhere"} 0+100x480
quorate_local_first_requests_total{instance="us-1",counted="region"}     0+5x480
quorate_data_dir_free_bytes{instance="c1"}                     5000000000x480
quorate_clock_timestamp_seconds{instance="us-1"}               2+15x480
quorate_budget_timestamp_seconds{instance="c1"}                1+15x480
`

// Each alert fires when one metric of a healthy cluster changes, and no other alert does. Without a change
// none fires.
func TestPromtoolAlertsFire(t *testing.T) {
	if out, err := exec.Command("promtool", "check", "config", "prometheus/prometheus.yaml").CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
	rules, err := filepath.Abs("prometheus/alerts.yaml")
	if err != nil {
		t.Fatal(err)
	}
	// The sample scrapes every 15 seconds, and evaluates at the default interval of Prometheus.
	file := fmt.Sprintf("rule_files: [%s]\nevaluation_interval: 1m\ntests:\n", rules)
	missing := map[string]bool{}
	for _, a := range alerts(t) {
		missing[a.Alert] = true
	}
	for _, tt := range []struct{ alert, metric, values string }{
		{"", "", ""},
		{"QuorateNoLeader", `quorate_leading{instance="c1"}`, "0x480"},
		{"QuorateNodeMissing", `quorate_raft_voters_answering{instance="c1"}`, "2x480"},
		{"QuorateNoSpareNode", `quorate_raft_failure_tolerance{instance="c1"}`, "0x480"},
		{"QuorateManyLeaderChanges", `quorate_terms_led_total{instance="c2"}`, "0+0.1x480"},
		{"QuorateRegionCutOff", `quorate_region_silence_seconds{instance="c1",region="eu"}`, "0+15x480"},
		{"QuorateRegionWithoutRedis", `quorate_region_silence_seconds{instance="c1",region="us"}`, "0+15x480"},
		{"QuorateHealthyRegionsDeny", `quorate_decisions_total{decision="over",reason="region_unreachable"}`, "0+9x480"},
		{"QuorateAgentCutOff", `quorate_session_connected{instance="us-1"}`, "0x480"},
		{"QuorateRedisAway", `quorate_store_breaker_open{instance="us-1"}`, "1x480"},
		{"QuorateRulesNotTaken", `quorate_config_outstanding_regions{instance="c1"}`, "1x480"},
		{"QuorateMistakeInRules", `quorate_rules_in_force{instance="c1"}`, "0x480"},
		{"QuorateNoBackup", `quorate_backup_timestamp_seconds{instance="c1"}`, "-200000x480"},
		{"QuorateCertificateExpires", `quorate_certificate_expiry_timestamp_seconds{instance="c1",file="a.crt"}`, "1000000x480"},
		{"QuorateCallerCertificateExpires",
			`quorate_caller_certificate_expiry_timestamp_seconds{instance="c1",caller="billing/a"}`, "1000000x480"},
		{"QuorateCallerCertificateExpires",
			`quorate_caller_certificate_last_use_timestamp_seconds{instance="c2",caller="billing/a"}`, "0+15x480"},
		{"QuorateHandshakesFail", `quorate_tls_handshake_failures_total{instance="c1"}`, "0+1x480"},
		{"QuorateLimitBroken", `quorate_worst_headroom_tokens{instance="c1"}`, "0x300 -5x5 0x173"},
		{"QuorateTooManyKeys", `quorate_accounts_used_ratio{instance="c1"}`, "0.95x480"},
		{"QuorateBansFull", `quorate_bans_refused_total{instance="c1"}`, "0+1x480"},
		{"QuorateBudgetAccountsForgotten", `quorate_budget_accounts_forgotten_total{instance="c1"}`, "0x300 2048x179"},
		{"QuorateCustomersStranded", `quorate_customer_records_stranded{instance="c1"}`, "3x480"},
		{"QuorateBudgetsCrowded", `quorate_budget_crowded_total{instance="us-1"}`, "0+1x480"},
		{"QuorateEventsLate", `quorate_webhook_oldest_event_age_seconds{instance="c1"}`, "0+15x480"},
		{"QuorateEventsDropped", `quorate_webhook_events_total{instance="c1",outcome="dropped"}`, "0x300 1x179"},
		{"QuorateManyBudgetAccounts", `quorate_budget_accounts{instance="c1"}`, "1400000x480"},
		{"QuorateRedisNearlyFull", `quorate_store_memory_used_ratio{instance="us-1"}`, "0.85x480"},
		{"QuorateOverloaded", `quorate_shed_requests_total{bottleneck="agent",kind="check"}`, "0+900x480"},
		{"QuorateCostsShed", `quorate_shed_requests_total{bottleneck="agent",kind="cost"}`, "0x300 1x179"},
		{"QuorateClientsRefused", `quorate_auth_refusals_total{instance="us-1",reason="no_credential"}`, "0+1x480"},
		{"QuorateSplitRedis", `quorate_split_regions{instance="c1"}`, "0x300 1x179"},
		{"QuorateForeignRedis", `quorate_store_foreign{instance="us-1"}`, "0x300 1x179"},
		{"QuorateChargesInDoubt", `quorate_budget_doubtful_total{instance="us-1"}`, "0x300 1x179"},
		{"QuorateSettlementsDropped", `quorate_settlements_once_total{instance="us-1",outcome="dropped"}`, "0x300 1x179"},
		{"QuorateLocalFirstUncounted", `quorate_local_first_requests_total{instance="us-1",counted="region"}`, "0+50x480"},
		{"QuorateUnreadableRecords", `quorate_store_unreadable_records_total{instance="us-1"}`, "0x300 1x179"},
		{"QuorateDiskNearlyFull", `quorate_data_dir_free_bytes{instance="c1"}`, "900000000x480"},
		{"QuorateClockWrong", `quorate_clock_timestamp_seconds{instance="us-1"}`, "-60+15x480"},
		{"QuorateBooksTimeWrong", `quorate_budget_timestamp_seconds{instance="c1"}`, "3456000x480"},
		{"QuorateProcessDown", `up{job="quorate-agent",instance="us-1"}`, "0x480"},
	} {
		delete(missing, tt.alert)
		file += fmt.Sprintf("- name: %q\n  interval: 15s\n  input_series:\n", tt.alert)
		changed := tt.alert == ""
		for line := range strings.Lines(strings.TrimSpace(healthy)) {
			metric, values, _ := strings.Cut(line, "} ")
			if metric += "}"; metric == tt.metric {
				values, changed = tt.values, true
			}
			file += fmt.Sprintf("  - {series: '%s', values: '%s'}\n", metric, strings.TrimSpace(values))
		}
		if !changed {
			t.Errorf("%s: a healthy cluster has no %s", tt.alert, tt.metric)
		}
		file += "  promql_expr_test:\n  - expr: count by (alertname) (ALERTS{alertstate=\"firing\"})\n    eval_time: 90m\n"
		if tt.alert != "" {
			file += fmt.Sprintf("    exp_samples: [{labels: '{alertname=%q}', value: 1}]\n", tt.alert)
		}
	}
	for _, s := range trafficStories {
		delete(missing, s.alert)
		file += s.promtoolTest()
	}
	for name := range missing {
		t.Errorf("%s has no test", name)
	}
	test := filepath.Join(t.TempDir(), "test.yaml")
	if err := os.WriteFile(test, []byte(file), 0o600); err != nil {
		t.Fatal(err)
	}
	if out, err := exec.Command("promtool", "test", "rules", test).CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}
