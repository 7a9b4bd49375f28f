route:
  receiver: on-call
  group_by: [alertname]
receivers:
  - name: on-call
    webhook_configs:
      - url: https://hooks.pager.example/alerts
