# Three nodes on one machine, to try Quorate or to develop with it: docs/operating/deployments.md.
# The image has the health check of each.
name: quorate

x-node: &node
  image: quorate
  restart: unless-stopped
  stop_grace_period: 40s
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  depends_on:
    certificates: {condition: service_completed_successfully}

x-settings: &settings
  QUORATE_CLUSTER: n1=n1:7100,n2=n2:7100,n3=n3:7100
  QUORATE_PEER_LISTEN: 0.0.0.0:7100
  QUORATE_PEER_CERT: /data/certs/node.crt
  QUORATE_PEER_KEY: /data/certs/node.key
  QUORATE_PEER_CA: /data/certs/ca.crt

services:
  n1:
    <<: *node
    environment: {<<: *settings, QUORATE_NODE_ID: n1}
    ports: ["127.0.0.1:8081:8080"]
    volumes: ["n1:/data"]
  n2:
    <<: *node
    environment: {<<: *settings, QUORATE_NODE_ID: n2}
    ports: ["127.0.0.1:8082:8080"]
    volumes: ["n2:/data"]
  n3:
    <<: *node
    environment: {<<: *settings, QUORATE_NODE_ID: n3}
    ports: ["127.0.0.1:8083:8080"]
    volumes: ["n3:/data"]

  # Gives each node a certificate and ends. No node sees the authority's key, or another node's.
  certificates:
    image: quorate
    user: root
    network_mode: none
    entrypoint: [sh, -euc]
    command:
      - |
        quorate certs --out /authority n1 n2 n3
        for node in n1 n2 n3; do
          install -d -o quorate -g quorate -m 700 /nodes/$$node /nodes/$$node/certs
          install -o quorate -m 400 /authority/$$node.crt /nodes/$$node/certs/node.crt
          install -o quorate -m 400 /authority/$$node.key /nodes/$$node/certs/node.key
          install -o quorate -m 400 /authority/ca.crt /nodes/$$node/certs/ca.crt
        done
    volumes: ["authority:/authority", "n1:/nodes/n1", "n2:/nodes/n2", "n3:/nodes/n3"]

volumes: {authority: , n1: , n2: , n3: }
