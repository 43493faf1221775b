# Limits of language models: what a request costs is known only when it is answered.
domain: models
costs: after # a cost counts even if it exceeds what is left; the debt is at most one minute's limit
descriptors:
  # 100,000 tokens a minute per team. A request is let in while the team has any left, and
  # charged for what it has used when it is done. So a long answer leaves a debt, which is
  # paid back before the next request.
  - key: team
    rate_limit:
      unit: minute
      requests_per_unit: 100000
