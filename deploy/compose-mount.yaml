# An unchanged application on an exclusive mount, and its standby. It adds to compose.yaml: docs/operating/mount-deploy.md.
x-application: &application
  # The mount and the application share a container, so its image needs both.
  build:
    dockerfile_inline: |
      FROM quorate
      USER root
      RUN apt-get update && apt-get install -y --no-install-recommends python3 && rm -rf /var/lib/apt/lists/*
  # The mount runs as root, and the application as the user quorate.
  user: root
  entrypoint: [quorate, mount, /mnt/quorate, --exclusive, --database, app.db, --cache, /data/cache,
               --allow-user, quorate, --, setpriv, --reuid=quorate, --regid=quorate, --clear-groups]
  command: [python3, /app/counter.py, /mnt/quorate/app.db]
  environment:
    QUORATE_URL: http://n1:8080,http://n2:8080,http://n3:8080
    QUORATE_TOKEN: ${APP_TOKEN:?see docs/operating/mount-deploy.md}
  devices: [/dev/fuse]
  cap_add: [SYS_ADMIN]
  # Docker's AppArmor profile forbids all mounts.
  security_opt: ["apparmor:unconfined"]
  init: true
  # A mount that loses its lease exits, and comes back as the standby.
  restart: unless-stopped
  # The image's own check is for a server.
  healthcheck: {disable: true}
  depends_on: [n1, n2, n3]

services:
  # Whichever starts first runs the application.
  app1:
    <<: *application
    volumes: ["app1:/data", "./counter.py:/app/counter.py:ro"]
  app2:
    <<: *application
    volumes: ["app2:/data", "./counter.py:/app/counter.py:ro"]

volumes: {app1: , app2: }
