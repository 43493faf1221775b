# Every key of the rule document. A test loads this file and another one checks
# that no key is missing from it.

# The domain is what the gateway sends; a file may hold several documents
# separated by `---`, each with its own domain.
domain: shop
allow_override: true            # default; false: limits that requests bring are ignored, unless a rule allows them
merge: false                    # default; true: the descriptors are added to those of other documents of this domain
strict: false                   # default; true: a request is denied if no rule matches one of its descriptors
enforcement: strict             # default; local_first, per_region: for all rates that can have it. Also in `quota`, where a budget can be local_first

# YAML anchors may be defined where they are first used and merged with `<<`.
descriptors:
  # One bucket for each value of remote_address: 100 requests a minute, of which
  # up to 20 at once.
  - key: remote_address
    rate_limit:
      unit: minute              # second, minute, hour, day, week, month (30 days), year (365 days)
      requests_per_unit: 100    # 0 denies everything
      name: per-address         # what `replaces` of other rules refers to
      quota: &careful
        algorithm: token_bucket # default; or leaky_bucket, fixed_window, sliding_window_log, see below
        burst: 20               # default: requests_per_unit
        max_debt: 50            # default 0: how far below zero a request may take the bucket
        settle: false           # true: costs are spent already, only looks are denied; false: they never are
        hits_per_request: 1     # 10 … 1000000: so many hits count as one request
        standing_share: 0.25    # 0 … 1, default 0.9: what the regions have without asking
        on_disconnect: standing # standing, hold, deny, allow: without the coordinator
        on_store_failure: local # local_full (default), local, deny, allow: without Redis
        cold_start_wait: 100ms  # 0s … 5s, default 500ms
        on_cold_start: deny     # deny, admit: when a region's first lease does not come in time
        weights:                # instead of the share table's, for this limit
          eu-west: 3
          us-east: 1
          lab: 0
    descriptors:
      # Exact values come before patterns, patterns before the bare key.
      - key: path
        value: /login
        rate_limit:
          unit: second
          requests_per_unit: 5
          unit_multiplier: 10   # 5 every 10 seconds
          replaces:             # when both match one request, only this one counts
            - name: per-address

  # Each address of this network has a bucket with this limit instead. The smallest range that has an address
  # counts. With share_threshold they would share one bucket.
  - key: remote_address
    range: 192.0.2.0/24
    rate_limit: {unit: minute, requests_per_unit: 1000}

  # Several limits on one descriptor: a request has to fit all of them.
  - key: user
    rate_limits:
      - name: burst
        unit: second
        requests_per_unit: 10
      - name: daily
        unit: day
        requests_per_unit: 250
        quota:
          <<: *careful
          burst: 250
          on_disconnect: deny
    metadata:                   # returned with the decision
      plan: free
      retries: 3
      tags: [a, b]

  # All paths below /files/ share one bucket.
  - key: path
    value: /files/*
    share_threshold: true
    value_to_metric: true       # tell values apart in metrics; a pattern that shares stays one
    rate_limit:
      unit: hour
      requests_per_unit: 4294967295

  # Counted and reported, never denied.
  - key: path
    value: "*.json"
    shadow_mode: true
    quota_mode: true
    detailed_metric: true       # the same for all entries of the path, at most 100 combinations
    denial_log_values: true     # an agent's denial_log may show the values; default: the keys only
    rate_limit:
      unit: week
      requests_per_unit: 7
      quota: {algorithm: token_bucket}

  # Ann@Example.com and ann@example.com have one count.
  - key: mail_address
    ignore_case: true
    rate_limit: {unit: minute, requests_per_unit: 50}

  # Counted under a digest: the token is in no key, log or trace.
  - key: api_token
    hash_value: true
    allow_override: false       # a request's own limit does not take the place of this one
    rate_limit:
      unit: day
      requests_per_unit: 1000
      quota: {algorithm: token_bucket}

  # 50 a second, one every 20 ms: of 10 that come at once the last is delayed by 180 ms,
  # and an eleventh is denied.
  - key: partner
    rate_limit:
      unit: second
      requests_per_unit: 50
      quota:
        algorithm: leaky_bucket # token_bucket (default), leaky_bucket: they admit the same
        shape: true             # admitted requests get a delay and leave at the rate; leaky_bucket only
        burst: 10

  # A quota by the calendar: nothing is refilled before the first of the next quarter.
  - key: account
    rate_limit:
      unit: month
      unit_multiplier: 3        # months only: 2, 3, 4, 6 or 12
      requests_per_unit: 1000000
      quota:
        algorithm: fixed_window
        align: calendar         # the default; epoch: blocks of unit x unit_multiplier since 1970
        time_zone: Europe/Berlin # default UTC
        counter: quarter        # limits with this name share one count for each account
        starts: February 1 06:00 # also sunday, 17 or "06:00"; default: midnight, Monday, 1 January
        overage: false          # true serves what exceeds the limit, and counts it for the invoice
        notify_at: [80%, 100%]  # an event when a customer has used so much
        was: season             # takes the accounts of the limit or counter that had this name

  # No period: each wallet spends what `quoratectl customers top-up` has given it.
  - key: wallet
    rate_limit:
      quota: {prepaid: true}

  # A meter: it counts what each model serves in a month, and denies nothing.
  - key: metered_model
    rate_limit:
      unit: month
      quota:
        meter: true
        counts: final           # skip the estimates of reservations
        costs: after            # a cost above 1 counts even if denied; before: it never does. Also next to `domain`

  # At most 100 in any minute.
  - key: login
    rate_limit:
      unit: minute
      requests_per_unit: 100
      quota:
        algorithm: sliding_window_log

  # A client who is denied 20 times in each of 10 seconds of a minute is blocked for 10 minutes.
  - key: visitor
    rate_limit:
      unit: minute
      requests_per_unit: 60
      quota:
        enforcement: local_first # or per_region
        ban:
          denials_per_second: 20 # 1 … 1000; the default is 3
          after: 10s            # 1s … 5m
          within: 1m            # up to 1d
          for: 10m              # up to 365d

  - key: internal
    value: "true"
    rate_limit:
      unlimited: true
      allowlist: true   # no rate limit or ban applies to the other descriptors of the request either

---
domain: closed
dialect: quorate                # default; envoyproxy: a denied cost above 1 counts, and a day or longer is a fixed window. Also beside `key`
override_replaces: same_kind    # default; all: a limit that a request brings replaces rate limits and budgets alike
quota_groups: true              # default; false: each rule in quota_mode admits on its own, whichever backend it names
descriptors:
  - key: anyone
    rate_limit:
      unit: second
      requests_per_unit: 0
