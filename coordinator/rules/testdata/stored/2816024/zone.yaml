# The machine that has accepted this document knew its time zone.
domain: zone
descriptors:
  - {key: user, rate_limit: {unit: day, requests_per_unit: 1, quota: {algorithm: fixed_window, time_zone: Mars/Olympus_Mons}}}
