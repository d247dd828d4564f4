# Three nodes of the text store on LevelDB (docs/reference/api/commands.md). In this directory of a clone:
#
#     docker compose up --build
#     echo 'put fruit apple' | nc -N 127.0.0.1 8001
#
# A follower responds with the leader's name, such as node2:8002; its port is the same on 127.0.0.1.
x-node: &node
  build:
    context: ../../..
    dockerfile: raft/api/examples/Dockerfile
  init: true
  restart: unless-stopped

services:
  node1:
    <<: *node
    command: >-
      --id 1 --peers node1:8001/7000,node2:8002/7000,node3:8003/7000
      --listen 0.0.0.0:8001 --listen-peers 0.0.0.0:7000 --data /data --committed
    ports: ["127.0.0.1:8001:8001"]
    volumes: ["node1:/data"]

  node2:
    <<: *node
    command: >-
      --id 2 --peers node1:8001/7000,node2:8002/7000,node3:8003/7000
      --listen 0.0.0.0:8002 --listen-peers 0.0.0.0:7000 --data /data --committed
    ports: ["127.0.0.1:8002:8002"]
    volumes: ["node2:/data"]

  node3:
    <<: *node
    command: >-
      --id 3 --peers node1:8001/7000,node2:8002/7000,node3:8003/7000
      --listen 0.0.0.0:8003 --listen-peers 0.0.0.0:7000 --data /data --committed
    ports: ["127.0.0.1:8003:8003"]
    volumes: ["node3:/data"]

volumes:
  node1:
  node2:
  node3:
