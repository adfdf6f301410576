# Three controllers, three brokers, Prometheus and Grafana on one machine: docker/compose up -d
# Clients on this machine use localhost:29092, those in containers on the network cluster use broker1:9092.
# With ADMIN_TOKEN set, the console is on http://localhost:9644. For each port and image there is a variable.

x-node: &node
  image: ${IMAGE:-moldau:dev}
  restart: unless-stopped
  networks: [cluster]
  # Leadership is handed over before a broker ends.
  stop_grace_period: 60s
  read_only: true
  # Libraries of native code are unpacked here, and run.
  tmpfs: ["/tmp:exec,size=64m"]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  mem_limit: ${NODE_MEMORY:-512m}

x-everywhere: &everywhere
  MOLDAU_CONTROLLER_QUORUM_VOTERS: 101@controller1:9093,102@controller2:9093,103@controller3:9093
  # Metrics and health for everybody on the network; the console, and what scripts ask, for those who have the token.
  MOLDAU_ADMIN_LISTENER: http://:9644
  MOLDAU_ADMIN_TOKEN: ${ADMIN_TOKEN:-}
  # These let in everybody who reaches them: containers of the network cluster, and the ports published on this machine.
  MOLDAU_ALLOW_ANONYMOUS_LISTENERS: CONTROLLER,INSIDE,OUTSIDE,admin.listener
  # For both roles: the founding controller stores its minimum for the cluster.
  MOLDAU_DEFAULT_REPLICATION_FACTOR: 3
  MOLDAU_MIN_INSYNC_REPLICAS: 2

x-controller: &controller
  <<: *everywhere
  MOLDAU_PROCESS_ROLES: controller
  MOLDAU_LISTENERS: CONTROLLER://:9093

# The port for this machine is the same inside, so that a broker reaches itself where it sends clients, and is content.
x-broker: &broker
  <<: *everywhere
  MOLDAU_PROCESS_ROLES: broker
  MOLDAU_INTER_BROKER_LISTENER_NAME: INSIDE
  MOLDAU_LISTENER_SECURITY_PROTOCOL_MAP: INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT,CONTROLLER:PLAINTEXT
  MOLDAU_OFFSETS_TOPIC_REPLICATION_FACTOR: 3
  MOLDAU_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: 3
  MOLDAU_SHARE_COORDINATOR_STATE_TOPIC_REPLICATION_FACTOR: 3

services:
  controller1:
    <<: *node
    environment:
      <<: *controller
      MOLDAU_NODE_ID: 101
      MOLDAU_ADVERTISED_LISTENERS: CONTROLLER://controller1:9093
    volumes: ["controller1:/var/lib/moldau"]
  controller2:
    <<: *node
    environment:
      <<: *controller
      MOLDAU_NODE_ID: 102
      MOLDAU_ADVERTISED_LISTENERS: CONTROLLER://controller2:9093
    volumes: ["controller2:/var/lib/moldau"]
  controller3:
    <<: *node
    environment:
      <<: *controller
      MOLDAU_NODE_ID: 103
      MOLDAU_ADVERTISED_LISTENERS: CONTROLLER://controller3:9093
    volumes: ["controller3:/var/lib/moldau"]

  broker1:
    <<: *node
    depends_on: [controller1, controller2, controller3]
    environment:
      <<: *broker
      MOLDAU_NODE_ID: 1
      MOLDAU_LISTENERS: INSIDE://:9092,OUTSIDE://:${BROKER1_PORT:-29092}
      MOLDAU_ADVERTISED_LISTENERS: INSIDE://broker1:9092,OUTSIDE://localhost:${BROKER1_PORT:-29092}
    volumes: ["broker1:/var/lib/moldau"]
    ports: ["127.0.0.1:${BROKER1_PORT:-29092}:${BROKER1_PORT:-29092}", "127.0.0.1:${ADMIN_PORT:-9644}:9644"]
  broker2:
    <<: *node
    depends_on: [controller1, controller2, controller3]
    environment:
      <<: *broker
      MOLDAU_NODE_ID: 2
      MOLDAU_LISTENERS: INSIDE://:9092,OUTSIDE://:${BROKER2_PORT:-29093}
      MOLDAU_ADVERTISED_LISTENERS: INSIDE://broker2:9092,OUTSIDE://localhost:${BROKER2_PORT:-29093}
    volumes: ["broker2:/var/lib/moldau"]
    ports: ["127.0.0.1:${BROKER2_PORT:-29093}:${BROKER2_PORT:-29093}"]
  broker3:
    <<: *node
    depends_on: [controller1, controller2, controller3]
    environment:
      <<: *broker
      MOLDAU_NODE_ID: 3
      MOLDAU_LISTENERS: INSIDE://:9092,OUTSIDE://:${BROKER3_PORT:-29094}
      MOLDAU_ADVERTISED_LISTENERS: INSIDE://broker3:9092,OUTSIDE://localhost:${BROKER3_PORT:-29094}
    volumes: ["broker3:/var/lib/moldau"]
    ports: ["127.0.0.1:${BROKER3_PORT:-29094}:${BROKER3_PORT:-29094}"]

  prometheus:
    image: ${PROMETHEUS_IMAGE:-prom/prometheus:v3.5.0}
    command: ["--config.file=/etc/prometheus/prometheus.yml", "--storage.tsdb.path=/prometheus"]
    restart: unless-stopped
    networks: [cluster]
    volumes:
      - ./monitoring/prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ../ops/dashboards/alerts.yml:/etc/prometheus/alerts.yml:ro
      - prometheus:/prometheus
    ports: ["127.0.0.1:${PROMETHEUS_PORT:-9090}:9090"]
  grafana:
    image: ${GRAFANA_IMAGE:-grafana/grafana:11.6.0}
    restart: unless-stopped
    networks: [cluster]
    depends_on: [prometheus]
    environment:
      # Published on this machine only, where looking needs no login.
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /var/lib/grafana/moldau/cluster.json
    volumes:
      - ./monitoring/grafana/datasources.yaml:/etc/grafana/provisioning/datasources/moldau.yaml:ro
      - ./monitoring/grafana/dashboards.yaml:/etc/grafana/provisioning/dashboards/moldau.yaml:ro
      - ../ops/dashboards:/var/lib/grafana/moldau:ro
    ports: ["127.0.0.1:${GRAFANA_PORT:-3000}:3000"]

networks:
  cluster: {}

volumes:
  controller1: {}
  controller2: {}
  controller3: {}
  broker1: {}
  broker2: {}
  broker3: {}
  prometheus: {}
