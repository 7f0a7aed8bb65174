# The quickstart's tasks must get by with half of their memory. Needs Docker or Podman on the workers.
name: memory-pressure
service: hello
faults:
  - kind: memory-pressure
    memory: 50%
    at: 5s
    duration: 20s
expect:
  error-rate: 1%
