# The zone with most tasks of the quickstart's service is lost for 15 seconds.
# In the quickstart, it passes with two tasks, and fails with one.
name: zone-loss
service: hello
load:
  rate: 20
  timeout: 2s
faults:
  - kind: lose-zone
    at: 5s
    duration: 15s
expect:
  error-rate: 2%
  p99: 1s
  time-to-recover: 5s
