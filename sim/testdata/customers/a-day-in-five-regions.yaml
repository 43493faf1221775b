name: a customer of five regions, all day
limit: {rate: 1000, unit: day, algorithm: sliding_window_log}
regions: [r1, r2, r3, r4, r5]
network: {delay: 20ms}
load: [{steady: 160/day}]
duration: 30h
wrong_denials: 0
