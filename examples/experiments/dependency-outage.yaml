# The service web must keep answering while its path to the service cache is bad, then cut.
# Replace both names with services of yours that use awsvpc, on workers that enforce it.
name: dependency-outage
service: web
faults:
  - kind: degrade-path
    peer: cache
    loss: 5%
    bandwidth: 1Mbit
    at: 5s
    duration: 15s
  - kind: cut-path
    peer: cache
    at: 25s
    duration: 15s
expect:
  error-rate: 1%
