# Three nodes, the shared dashboard, Prometheus and Grafana (docs/run/compose.md):
#   docker compose -f resources/compose/compose.yaml up --build
name: torus-lab

x-lab: &lab
  build:
    context: ../..
    dockerfile: resources/kubernetes/Dockerfile
    args:
      NODE_IMAGE: docker.io/library/node:26.15.1-bookworm-slim
  entrypoint: [sh, -ec]
  init: true
  read_only: true
  security_opt: ['no-new-privileges:true']

x-node: &node
  <<: *lab
  cap_drop: [ALL]
  restart: unless-stopped
  # A node hands over its keys before it exits.
  stop_grace_period: 20s
  # A node joins the nodes that are ready. Only node-1 may start while none is.
  command:
    - |
      join=
      while :; do
        for other in node-1.ring.internal node-2.ring.internal node-3.ring.internal; do
          if [ "$$other" != "$$NODE" ] && node /app/resources/kubernetes/health.mjs "$$other:8440" >/dev/null; then
            join="$$join --join $$other:8440"
          fi
        done
        if [ -n "$$join" ] || [ "$$NODE" = node-1.ring.internal ]; then break; fi
        sleep 1
      done
      exec torus-lab node --listen "$$NODE:8440" --peers '*.ring.internal' $$join \
        --ring-secret /secrets/ring/secret --data /data/ring --replicas 3
  healthcheck:
    test: [CMD-SHELL, 'node /app/resources/kubernetes/health.mjs "$$NODE:8440"']
    interval: 5s
    start_period: 60s

services:
  # Runs once per start. Each secret has a volume, so that a service can read only its own.
  secrets:
    <<: *lab
    user: '0:0'
    network_mode: none
    command:
      - |
        for name in ring api share grafana; do
          file=/secrets/$$name/secret
          [ -s "$$file" ] || node -e 'process.stdout.write(crypto.randomBytes(24).toString("base64url"))' >"$$file"
          chmod 444 "$$file"
        done
        chown 1000:1000 /data/*
    healthcheck: { disable: true }
    volumes:
      - ring-secret:/secrets/ring
      - api-secret:/secrets/api
      - share-secret:/secrets/share
      - grafana-secret:/secrets/grafana
      - node-1:/data/1
      - node-2:/data/2
      - node-3:/data/3

  node-1:
    <<: *node
    environment: { NODE: node-1.ring.internal }
    networks: { default: { aliases: [node-1.ring.internal] } }
    volumes: ['node-1:/data', 'ring-secret:/secrets/ring:ro']
    depends_on: { secrets: { condition: service_completed_successfully } }

  node-2:
    <<: *node
    environment: { NODE: node-2.ring.internal }
    networks: { default: { aliases: [node-2.ring.internal] } }
    volumes: ['node-2:/data', 'ring-secret:/secrets/ring:ro']
    depends_on: { node-1: { condition: service_healthy } }

  node-3:
    <<: *node
    environment: { NODE: node-3.ring.internal }
    networks: { default: { aliases: [node-3.ring.internal] } }
    volumes: ['node-3:/data', 'ring-secret:/secrets/ring:ro']
    depends_on: { node-2: { condition: service_healthy } }

  # Port 8765 is for viewers. Port 8080 has the presenter's window, the REST API and the metrics.
  dashboard:
    <<: *lab
    cap_drop: [ALL]
    restart: unless-stopped
    command:
      - |
        TORUS_LAB_RING_TOKEN=$$(torus-lab token --ring-secret /secrets/ring/secret --role admin)
        export TORUS_LAB_RING_TOKEN
        exec torus-lab attach node-1.ring.internal:8440 --no-open \
          --host 0.0.0.0 --port 8080 --token-file /secrets/api/secret --rate-limit 100 \
          --allow-host dashboard --allow-host 127.0.0.1 --allow-host localhost \
          --share 0.0.0.0:8765 --share-secret /secrets/share/secret --share-url "$$SHARE_URL"
    environment:
      SHARE_URL: ${TORUS_LAB_SHARE_URL:-http://127.0.0.1:8765}
      XDG_CONFIG_HOME: /tmp
    tmpfs: [/tmp]
    healthcheck: { disable: true }
    ports: ['127.0.0.1:8765:8765', '127.0.0.1:8080:8080']
    volumes:
      - ring-secret:/secrets/ring:ro
      - api-secret:/secrets/api:ro
      - share-secret:/secrets/share:ro
    depends_on: { node-3: { condition: service_healthy } }

  prometheus:
    image: docker.io/prom/prometheus:v3.5.0
    restart: unless-stopped
    command: [--config.file=/etc/prometheus/prometheus.yml, --storage.tsdb.path=/prometheus]
    ports: ['127.0.0.1:9090:9090']
    volumes:
      - ./prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ../metrics/alerts.yml:/etc/prometheus/alerts.yml:ro
      - api-secret:/secrets/api:ro
      - prometheus:/prometheus
    depends_on: { secrets: { condition: service_completed_successfully } }

  grafana:
    image: docker.io/grafana/grafana:12.1.0
    restart: unless-stopped
    environment:
      GF_SECURITY_ADMIN_PASSWORD__FILE: /secrets/grafana/secret
      GF_AUTH_ANONYMOUS_ENABLED: 'true'
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/dashboards/torus-lab.json
      GF_ANALYTICS_REPORTING_ENABLED: 'false'
      GF_ANALYTICS_CHECK_FOR_UPDATES: 'false'
    ports: ['127.0.0.1:3000:3000']
    volumes:
      - ./grafana/datasource.yml:/etc/grafana/provisioning/datasources/torus-lab.yml:ro
      - ./grafana/dashboards.yml:/etc/grafana/provisioning/dashboards/torus-lab.yml:ro
      - ../metrics/grafana.json:/etc/grafana/dashboards/torus-lab.json:ro
      - grafana-secret:/secrets/grafana:ro
      - grafana:/var/lib/grafana
    depends_on: { secrets: { condition: service_completed_successfully } }

volumes:
  ring-secret:
  api-secret:
  share-secret:
  grafana-secret:
  node-1:
  node-2:
  node-3:
  prometheus:
  grafana:
