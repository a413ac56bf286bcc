# An application's unchanged image on a volume, and its standby. It adds to compose.yaml: docs/operating/volume-containers.md.
x-host: &host
  image: python:3.13-slim
  # Root mounts without any help from the image.
  user: root
  entrypoint: [/quorate/bin/quorate, run, uploads, /srv/uploads, --cache, /cache/uploads, --]
  # The image's own entrypoint, if it has one, and its command.
  command: [python3, /app/uploads.py, /srv/uploads, "0.0.0.0:8080"]
  environment:
    QUORATE_URL: http://n1:8080,http://n2:8080,http://n3:8080
    QUORATE_TOKEN: ${UPLOADS_TOKEN:?see docs/operating/volume-containers.md}
  devices: [/dev/fuse]
  cap_add: [SYS_ADMIN]
  # Docker's AppArmor profile forbids all mounts.
  security_opt: ["apparmor:unconfined"]
  init: true
  restart: unless-stopped
  stop_grace_period: 60s
  # An image's own check would fail on the standby.
  healthcheck: {disable: true}
  depends_on: [n1, n2, n3]

services:
  # Whichever starts first runs the application.
  host1:
    <<: *host
    ports: ["127.0.0.1:8001:8080"]
    volumes: ["host1:/cache", "/opt/quorate:/quorate:ro", "./uploads.py:/app/uploads.py:ro"]
  host2:
    <<: *host
    ports: ["127.0.0.1:8002:8080"]
    volumes: ["host2:/cache", "/opt/quorate:/quorate:ro", "./uploads.py:/app/uploads.py:ro"]

volumes: {host1: , host2: }
