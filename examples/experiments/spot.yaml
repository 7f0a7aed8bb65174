# The worker with most tasks of the quickstart's service is interrupted. No request may fail.
name: spot
service: hello
duration: 55s
faults:
  - kind: spot-interruption
    at: 5s
    notice: 40s
    duration: 45s
expect:
  error-rate: 0%
  p99: 1s
