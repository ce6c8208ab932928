# Alerts for a Torus Lab ring. docs/run/metrics.md says how to load them.
groups:
  - name: torus-lab
    rules:
      - alert: TorusLabDown
        expr: up{job="torus-lab"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'lab does not answer: {{ $labels.instance }}'
      - alert: TorusKeysLost
        expr: sum by (instance) (torus_lost_keys) > 0
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} keys have no copy within reach: {{ $labels.instance }}'
      - alert: TorusPredicateBroken
        expr: torus_ring_predicate{level="broken"} == 1
        labels: { severity: critical }
        annotations:
          summary: 'predicate broken: {{ $labels.predicate }} {{ $labels.title }}'
      - alert: TorusRingNotHealing
        expr: torus_ring_healing_seconds > 30
        labels: { severity: warning }
        annotations:
          summary: 'ring has not been ideal for {{ $value | humanizeDuration }}'
      - alert: TorusNodeDown
        expr: torus_node_up == 0 unless torus_node_left == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'node down: {{ $labels.address }}'
      - alert: TorusTransfersFail
        expr: sum by (instance, cause) (increase(torus_transfer_duration_seconds_count{outcome="failed"}[5m])) > 0
        labels: { severity: warning }
        annotations:
          summary: 'hand-offs fail, cause: {{ $labels.cause }}'
      - alert: TorusCallsFail
        expr: |
          sum by (instance) (rate(torus_rpc_duration_seconds_count{code!="OK"}[2m]))
            / sum by (instance) (rate(torus_rpc_duration_seconds_count[2m])) > 0.05
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'calls between nodes that fail: {{ $value | humanizePercentage }}'
      - alert: TorusRequestsFail
        expr: |
          sum by (instance) (rate(torus_request_duration_seconds_count{result="failed"}[2m]))
            / sum by (instance) (rate(torus_request_duration_seconds_count[2m])) > 0.01
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'requests that fail: {{ $value | humanizePercentage }}'
      - alert: TorusRequestsSlow
        expr: |
          histogram_quantile(0.99, sum by (instance, op, le) (rate(torus_request_duration_seconds_bucket[2m]))) > 0.5
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: 'one request in a hundred takes longer than {{ $value | humanizeDuration }}: {{ $labels.op }}'
      - alert: TorusLoopLate
        expr: torus_nodes_loop_lag_seconds{of="p99"} > 0.25
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'event loop of the nodes is late by {{ $value | humanizeDuration }}'
