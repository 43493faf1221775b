# One rule document: the limits of the domain "api", each of them global.
domain: api
descriptors:
  # 1000 requests a minute per user. With local_first, no request waits for
  # another region, and a failover denies nobody who is below the limit. A user
  # in several regions can get more for a moment, and repays it.
  - key: user
    rate_limit:
      unit: minute
      requests_per_unit: 1000
      quota:
        enforcement: local_first

  # 100 requests a minute per IP address for clients who are not logged in.
  - key: anonymous
    descriptors:
      - key: remote_address
        rate_limit:
          name: anonymous # so that an allowlist can lift it, see allowlist.yaml
          unit: minute
          requests_per_unit: 100
          quota:
            enforcement: local_first

  # 3000 requests a minute per IP address, logged in or not. Many users can share one.
  - key: remote_address
    rate_limit:
      unit: minute
      requests_per_unit: 3000
      quota:
        enforcement: local_first

  # The gateway samples send only the three descriptors above. The rules below
  # apply once your gateway sends theirs.

  # A million requests a calendar month per account, at any pace.
  - key: account
    rate_limit:
      unit: month
      requests_per_unit: 1000000
      quota:
        enforcement: local_first
        time_zone: Europe/Berlin

  # 20,000 requests a second for the whole API, half a second of it at once.
  - key: generic_key
    value: all
    rate_limit:
      unit: second
      requests_per_unit: 20000
      quota:
        burst: 10000
        enforcement: strict # it protects the backend's capacity
        # These are the defaults. Of 90 % of the limit each region has its part
        # even when no other region and no coordinator can be reached.
        standing_share: 0.9
        on_disconnect: standing
