# promtool test rules resources/metrics/alerts.test.yml
rule_files: [alerts.yml]
evaluation_interval: 15s
tests:
  - interval: 15s
    name: a quiet ring alerts nobody
    input_series:
      - { series: 'up{job="torus-lab",instance="a"}', values: '1x40' }
      - { series: 'torus_lost_keys{job="torus-lab",instance="a",cause="any"}', values: '0x40' }
      - { series: 'torus_node_up{job="torus-lab",instance="a",address="127.0.0.1:1"}', values: '1x40' }
      # A node that left gracefully.
      - { series: 'torus_node_up{job="torus-lab",instance="a",address="127.0.0.1:2"}', values: '1 0x39' }
      - { series: 'torus_node_left{job="torus-lab",instance="a",address="127.0.0.1:2"}', values: '0 1x39' }
      - { series: 'torus_ring_healing_seconds{job="torus-lab",instance="a"}', values: '0x40' }
      - {
          series: 'torus_ring_predicate{instance="a",predicate="I1",title="OneLiveSuccessor",level="broken"}',
          values: '0x40'
        }
      - { series: 'torus_rpc_duration_seconds_count{instance="a",method="ping",code="OK"}', values: '0+100x40' }
      - { series: 'torus_rpc_duration_seconds_count{instance="a",method="ping",code="UNAVAILABLE"}', values: '0+1x40' }
      - { series: 'torus_nodes_loop_lag_seconds{instance="a",of="p99"}', values: '0.01x40' }
    alert_rule_test:
      - { eval_time: 8m, alertname: TorusLabDown }
      - { eval_time: 8m, alertname: TorusKeysLost }
      - { eval_time: 8m, alertname: TorusPredicateBroken }
      - { eval_time: 8m, alertname: TorusRingNotHealing }
      - { eval_time: 8m, alertname: TorusNodeDown }
      - { eval_time: 8m, alertname: TorusCallsFail }
      - { eval_time: 8m, alertname: TorusLoopLate }
  - interval: 15s
    name: each kind of trouble alerts once
    input_series:
      - { series: 'up{job="torus-lab",instance="a"}', values: '0x40' }
      - { series: 'torus_lost_keys{instance="a",cause="crashed"}', values: '0 7x40' }
      - { series: 'torus_node_up{instance="a",address="127.0.0.1:1"}', values: '0x40' }
      - { series: 'torus_node_left{instance="a",address="127.0.0.1:1"}', values: '0x40' }
      - { series: 'torus_ring_healing_seconds{instance="a"}', values: '0+15x40' }
      - {
          series: 'torus_ring_predicate{instance="a",predicate="I1",title="OneLiveSuccessor",level="broken"}',
          values: '1x40'
        }
      - { series: 'torus_rpc_duration_seconds_count{instance="a",method="ping",code="OK"}', values: '0+80x40' }
      - { series: 'torus_rpc_duration_seconds_count{instance="a",method="ping",code="UNAVAILABLE"}', values: '0+20x40' }
      - { series: 'torus_request_duration_seconds_count{instance="a",op="put",result="failed"}', values: '0+5x40' }
      - { series: 'torus_request_duration_seconds_count{instance="a",op="put",result="stored"}', values: '0+45x40' }
      - { series: 'torus_request_duration_seconds_bucket{instance="a",op="put",le="0.5"}', values: '0+1x40' }
      - { series: 'torus_request_duration_seconds_bucket{instance="a",op="put",le="1"}', values: '0+50x40' }
      - { series: 'torus_request_duration_seconds_bucket{instance="a",op="put",le="+Inf"}', values: '0+50x40' }
      - {
          series: 'torus_transfer_duration_seconds_count{instance="a",cause="join",outcome="failed"}',
          values: '0+1x40'
        }
      - { series: 'torus_nodes_loop_lag_seconds{instance="a",of="p99"}', values: '0.5x40' }
    alert_rule_test:
      - eval_time: 45s
        alertname: TorusLabDown
      - eval_time: 8m
        alertname: TorusLabDown
        exp_alerts:
          - exp_labels: { severity: critical, job: torus-lab, instance: a }
            exp_annotations: { summary: 'lab does not answer: a' }
      - eval_time: 15s
        alertname: TorusKeysLost
        exp_alerts:
          - exp_labels: { severity: critical, instance: a }
            exp_annotations: { summary: '7 keys have no copy within reach: a' }
      - eval_time: 15s
        alertname: TorusPredicateBroken
        exp_alerts:
          - exp_labels: { severity: critical, instance: a, predicate: I1, title: OneLiveSuccessor, level: broken }
            exp_annotations: { summary: 'predicate broken: I1 OneLiveSuccessor' }
      - eval_time: 30s
        alertname: TorusRingNotHealing
      - eval_time: 45s
        alertname: TorusRingNotHealing
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: 'ring has not been ideal for 45s' }
      - eval_time: 8m
        alertname: TorusNodeDown
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, address: '127.0.0.1:1' }
            exp_annotations: { summary: 'node down: 127.0.0.1:1' }
      - eval_time: 8m
        alertname: TorusTransfersFail
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, cause: join }
            exp_annotations: { summary: 'hand-offs fail, cause: join' }
      - eval_time: 8m
        alertname: TorusCallsFail
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations: { summary: 'calls between nodes that fail: 20%' }
      - eval_time: 8m
        alertname: TorusRequestsFail
        exp_alerts:
          - exp_labels: { severity: critical, instance: a }
            exp_annotations: { summary: 'requests that fail: 10%' }
      - eval_time: 8m
        alertname: TorusRequestsSlow
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, op: put }
            exp_annotations: { summary: 'one request in a hundred takes longer than 994.9ms: put' }
      - eval_time: 8m
        alertname: TorusLoopLate
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, of: p99 }
            exp_annotations: { summary: 'event loop of the nodes is late by 500ms' }
