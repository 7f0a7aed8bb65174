# For "gantry up". Elsewhere, change the URLs and add the tokens: see docs/observability/monitoring.md.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - rules.yml

scrape_configs:
  - job_name: gantry-nodes
    http_sd_configs:
      - url: http://127.0.0.1:8700/discovery/nodes

  - job_name: gantry-workers
    http_sd_configs:
      - url: http://127.0.0.1:8700/discovery/workers

  # Never give this job a token for scraping: it would be sent to users' containers.
  - job_name: tasks
    scrape_interval: 5s
    sample_limit: 10000
    http_sd_configs:
      - url: http://127.0.0.1:8700/discovery/tasks
        refresh_interval: 5s
