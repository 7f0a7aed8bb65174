# One task of the quickstart's service is killed, and the service must replace it.
name: kill-task
service: hello
faults:
  - kind: kill-task
    at: 5s
expect:
  error-rate: 1%
  time-to-recover: 2s
  time-to-desired-count: 30s
