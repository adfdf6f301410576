# One node that is broker and controller, for a laptop: docker/compose -f docker/compose.small.yaml up -d
# Clients on this machine use localhost:9092, those in containers of the same network use moldau:19092.

services:
  moldau:
    image: ${IMAGE:-moldau:dev}
    restart: unless-stopped
    stop_grace_period: 60s
    read_only: true
    tmpfs: ["/tmp:exec,size=64m"]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    mem_limit: ${NODE_MEMORY:-384m}
    environment:
      MOLDAU_LISTENERS: OUTSIDE://:${PORT:-9092},INSIDE://:19092
      MOLDAU_ADVERTISED_LISTENERS: OUTSIDE://localhost:${PORT:-9092},INSIDE://moldau:19092
      MOLDAU_INTER_BROKER_LISTENER_NAME: INSIDE
      MOLDAU_LISTENER_SECURITY_PROTOCOL_MAP: INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT,CONTROLLER:PLAINTEXT
      # These let in everybody who reaches them: containers of this network, and the ports below on this machine.
      MOLDAU_ALLOW_ANONYMOUS_LISTENERS: OUTSIDE,INSIDE,admin.listener
      # Metrics and health; with ADMIN_TOKEN set, for those who have it, the console on http://localhost:9644 as well.
      MOLDAU_ADMIN_LISTENER: http://:9644
      MOLDAU_ADMIN_TOKEN: ${ADMIN_TOKEN:-}
    volumes: ["data:/var/lib/moldau"]
    ports:
      - "127.0.0.1:${PORT:-9092}:${PORT:-9092}"
      - "127.0.0.1:${ADMIN_PORT:-9644}:9644"

volumes:
  data: {}
