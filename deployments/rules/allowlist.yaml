# An allowlist: networks that are exempt from the limits by IP address, such as those of a search engine's crawler.
# These rules fit the gateway samples once you set their domain to `site`. For a long list that changes, generate a
# separate file, as "Networks" in docs/reference/rule-keys.md shows.
domain: site
enforcement: local_first
descriptors:
  - key: user
    rate_limit: {unit: minute, requests_per_unit: 1000}
  - key: anonymous
    descriptors:
      - key: remote_address
        rate_limit: {name: anonymous, unit: minute, requests_per_unit: 100}
  - key: remote_address
    rate_limit: {unit: minute, requests_per_unit: 3000}

  # A range takes precedence over the rule above, wherever it stands. `replaces` also lifts the limit named
  # `anonymous`, which the request matches with another descriptor. The limit by user and blocks still apply.
  - key: remote_address
    range: 192.0.2.0/27
    rate_limit: &allowed {unlimited: true, replaces: [{name: anonymous}]}
  - {key: remote_address, range: 198.51.100.7, rate_limit: *allowed}
  - {key: remote_address, range: "2001:db8:4801::/48", rate_limit: *allowed}
