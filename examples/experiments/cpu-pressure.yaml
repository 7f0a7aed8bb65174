# Busy processes compete with the quickstart's tasks for their CPU. Needs Docker or Podman on the workers.
name: cpu-pressure
service: hello
faults:
  - kind: cpu-pressure
    at: 5s
    duration: 20s
expect:
  error-rate: 1%
