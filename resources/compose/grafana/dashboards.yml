apiVersion: 1
providers:
  - name: Torus Lab
    type: file
    options:
      path: /etc/grafana/dashboards
