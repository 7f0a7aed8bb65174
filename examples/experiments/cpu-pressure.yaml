# Busy processes compete with the quickstart's tasks for their CPU. Needs root.
name: cpu-pressure
service: hello
faults:
  - kind: cpu-pressure
    at: 5s
    duration: 20s
expect:
  error-rate: 1%
