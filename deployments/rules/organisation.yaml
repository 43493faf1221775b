# Budgets for language models, in tokens. A call names its organisation, its team and its user. All three
# budgets are charged for it, or none if one of them is used up.
domain: budgets
descriptors:
  # 100 million tokens a calendar month.
  - key: organisation
    rate_limits:
      - name: plan
        unit: month
        requests_per_unit: 100000000

  # 5 million tokens a day.
  - key: team
    rate_limit:
      unit: day
      requests_per_unit: 5000000

  # 50,000 tokens a minute.
  - key: user
    rate_limit:
      unit: minute
      requests_per_unit: 50000
