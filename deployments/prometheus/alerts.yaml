# Alerts for Prometheus. prometheus.yaml beside this file shows how to load them. The runbook says what to do.
# One Prometheus must read all coordinators of a cluster, because only the leader has some of the metrics.
# If it watches several clusters, add a label for the cluster, and `by (cluster)` to the sums.
groups:
  - name: quorate
    rules:
      # A node without a leader has no quorate_leading or 0. vector(0) is for the case that no coordinator can be read.
      - alert: QuorateNoLeader
        expr: (sum(quorate_leading) or vector(0)) < 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "The coordinators have no leader. After 10 seconds each region serves only its standing share of every limit, so users can be denied too early."
          runbook_url: https://github.com/quorate/quorate/blob/main/coordinator/runbook.md#quoratenoleader
      - alert: QuorateNodeMissing
        expr: quorate_raft_voters - quorate_raft_voters_answering > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} of the coordinators do not answer the leader. Users notice nothing yet."
          runbook_url: https://github.com/quorate/quorate/blob/main/coordinator/runbook.md#quoratenodemissing
      - alert: QuorateNoSpareNode
        expr: quorate_raft_failure_tolerance < 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "If one more coordinator fails, there is no leader, and users can be denied too early. Users notice nothing yet."
          runbook_url: https://github.com/quorate/quorate/blob/main/coordinator/runbook.md#quoratenosparenode
      # An upgrade of all nodes causes up to one change for each node.
      - alert: QuorateManyLeaderChanges
        expr: sum(increase(quorate_terms_led_total[1h])) > 4
        labels: {severity: warning}
        annotations:
          summary: "The leader has changed {{ $value | humanize }} times in an hour. At each change regions wait for larger leases, so users can be denied too early."
          runbook_url: https://github.com/quorate/quorate/blob/main/coordinator/runbook.md#quoratemanyleaderchanges
      - alert: QuorateRegionCutOff
        expr: max by (region) (quorate_region_silence_seconds) > 30
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "The coordinators do not hear from region {{ $labels.region }}. It serves only its standing share of every limit, so its users can be denied too early."
          runbook_url: https://github.com/quorate/quorate/blob/main/coordinator/runbook.md#quorateregioncutoff
      - alert: QuorateAgentCutOff
        expr: quorate_session_connected == 0 unless on (job, instance) quorate_store_breaker_open == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Agent {{ $labels.instance }} reaches no coordinator. If no agent of its region does, users there can be denied too early."
          runbook_url: https://github.com/quorate/quorate/blob/main/coordinator/runbook.md#quorateagentcutoff
      - alert: QuorateRedisAway
        expr: quorate_store_breaker_open == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Redis does not answer agent {{ $labels.instance }}. The agent serves a small part of every limit from memory, so users can be denied too early."
          runbook_url: https://github.com/quorate/quorate/blob/main/coordinator/runbook.md#quorateredisaway
      - alert: QuorateRulesNotTaken
        expr: max(quorate_config_outstanding_regions) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} regions still use old rules. Users there have the old limits."
          runbook_url: https://github.com/quorate/quorate/blob/main/coordinator/runbook.md#quoraterulesnottaken
      - alert: QuorateMistakeInRules
        expr: quorate_rules_in_force == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The rules that {{ $labels.instance }} should have are not in force, probably because of a mistake in them. Users still have the old limits."
          runbook_url: https://github.com/quorate/quorate/blob/main/coordinator/runbook.md#quoratemistakeinrules
      # A node begins with 0, and forgets at a restart what it had.
      - alert: QuorateNoBackup
        expr: time() - max(max_over_time(quorate_backup_timestamp_seconds[3d])) > 2 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "Nobody has taken a backup of the rules for two days. Users notice nothing, unless all coordinators lose their disks."
          runbook_url: https://github.com/quorate/quorate/blob/main/coordinator/runbook.md#quoratenobackup
      - alert: QuorateCertificateExpires
        expr: quorate_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.file }} of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}. After that, connections with it fail, and users can be denied too early."
          runbook_url: https://github.com/quorate/quorate/blob/main/coordinator/runbook.md#quoratecertificateexpires
      - alert: QuorateHandshakesFail
        expr: increase(quorate_tls_handshake_failures_total[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Somebody cannot connect to {{ $labels.instance }}, because TLS handshakes fail. If it is an agent or a gateway, its users are affected."
          runbook_url: https://github.com/quorate/quorate/blob/main/coordinator/runbook.md#quoratehandshakesfail
      # The metric begins anew with each leader, so the alert remembers it for an hour.
      - alert: QuorateLimitBroken
        expr: min_over_time(quorate_worst_headroom_tokens[1h]) < 0
        labels: {severity: critical}
        annotations:
          summary: "The regions together have admitted more than a limit allows. Some user got too much."
          runbook_url: https://github.com/quorate/quorate/blob/main/coordinator/runbook.md#quoratelimitbroken
      - alert: QuorateTooManyKeys
        expr: max(quorate_accounts_used_ratio) > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the room for keys that need more than standing shares is used. Beyond 100 %, each region serves only its standing share of other keys, so users can be denied too early."
          runbook_url: https://github.com/quorate/quorate/blob/main/coordinator/runbook.md#quoratetoomanykeys
      - alert: QuorateBudgetAccountsForgotten
        expr: sum(increase(quorate_budget_accounts_forgotten_total[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: "A budget has more keys than the coordinators keep, so they have forgotten the {{ $value | humanize }} that had used least. These users begin again at 0."
          runbook_url: https://github.com/quorate/quorate/blob/main/coordinator/runbook.md#quoratebudgetaccountsforgotten
      - alert: QuorateCustomersStranded
        expr: max(quorate_customer_records_stranded) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "After an edit of the rules, no rule counts the records of {{ $value | humanize }} customers. They lack their plans and balances."
          runbook_url: https://github.com/quorate/quorate/blob/main/coordinator/runbook.md#quoratecustomersstranded
      - alert: QuorateBudgetsCrowded
        expr: increase(quorate_budget_crowded_total[5m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "The region of agent {{ $labels.instance }} has too many keys whose use of a budget is not booked yet. New users are denied."
          runbook_url: https://github.com/quorate/quorate/blob/main/coordinator/runbook.md#quoratebudgetscrowded
      - alert: QuorateEventsLate
        expr: max(quorate_webhook_oldest_event_age_seconds) > 900
        labels: {severity: warning}
        annotations:
          summary: "An event has waited {{ $value | humanizeDuration }} for the webhook, so your billing system does not know of it. An event that fails for three days is dropped."
          runbook_url: https://github.com/quorate/quorate/blob/main/coordinator/runbook.md#quorateeventslate
      - alert: QuorateEventsDropped
        expr: sum(increase(quorate_webhook_events_total{outcome="dropped"}[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: "The webhook has not taken {{ $value | humanize }} events, and they are not sent again. Your billing system has missed thresholds or ends of periods."
          runbook_url: https://github.com/quorate/quorate/blob/main/coordinator/runbook.md#quorateeventsdropped
      - alert: QuorateSettlementsDropped
        expr: increase(quorate_settlements_once_total{outcome="dropped"}[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Agent {{ $labels.instance }} has dropped {{ $value | humanize }} settlements, because Redis was away for too long. These users have paid their estimates, not their real costs."
          runbook_url: https://github.com/quorate/quorate/blob/main/coordinator/runbook.md#quoratesettlementsdropped
      - alert: QuorateChargesInDoubt
        expr: increase(quorate_budget_doubtful_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Agent {{ $labels.instance }} cannot tell whether {{ $value | humanize }} charges have reached Redis. Customers do not pay them, so some served requests may not be billed."
          runbook_url: https://github.com/quorate/quorate/blob/main/coordinator/runbook.md#quoratechargesindoubt
      - alert: QuorateLocalFirstUncounted
        expr: >-
          sum by (instance) (rate(quorate_local_first_requests_total{counted="region"}[5m]))
          > 0.25 * sum by (instance) (rate(quorate_local_first_requests_total[5m]))
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The leader misses much of what agent {{ $labels.instance }} admits under local-first rates. Clients can have these limits once in each region."
          runbook_url: https://github.com/quorate/quorate/blob/main/coordinator/runbook.md#quoratelocalfirstuncounted
      - alert: QuorateUnreadableRecords
        expr: increase(quorate_store_unreadable_records_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Agent {{ $labels.instance }} cannot read a record in its Redis. Users of that key can be denied too early in this region."
          runbook_url: https://github.com/quorate/quorate/blob/main/coordinator/runbook.md#quorateunreadablerecords
      - alert: QuorateDiskNearlyFull
        expr: quorate_data_dir_free_bytes < 1e9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The disk of coordinator {{ $labels.instance }} has {{ $value | humanize1024 }}B left. When it is full, this coordinator stops. Users notice nothing yet."
          runbook_url: https://github.com/quorate/quorate/blob/main/coordinator/runbook.md#quoratedisknearlyfull
      # timestamp() is the clock of Prometheus when it asked. An answer may take 10 seconds.
      - alert: QuorateClockWrong
        expr: abs(quorate_clock_timestamp_seconds - timestamp(quorate_clock_timestamp_seconds)) > 20
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The clock of agent {{ $labels.instance }} is wrong by {{ $value | humanizeDuration }}. Its users get their daily and monthly quotas too early or too late."
          runbook_url: https://github.com/quorate/quorate/blob/main/coordinator/runbook.md#quorateclockwrong
      - alert: QuorateProcessDown
        expr: up{job=~"quorate-.*"} == 0 or quorate_ready == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not run, is not ready, or cannot be read by Prometheus. Users are affected if no other agent of the region answers them."
          runbook_url: https://github.com/quorate/quorate/blob/main/coordinator/runbook.md#quorateprocessdown
