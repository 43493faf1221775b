domain: windows
descriptors:
  - key: user	# a tab
    rate_limit: {unit: second, requests_per_unit: 1}