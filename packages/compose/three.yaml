# Three nodes on one machine, to try a failover. docs/machines.md has the commands that found and join.
x-node: &node
  image: localhost/carrel:0.1.0
  command: [carrel, machine, run]
  restart: unless-stopped
services:
  one: { <<: *node, ports: ["127.0.0.1:7400:7400"], volumes: ["one:/var/lib/carrel"] }
  two: { <<: *node, ports: ["127.0.0.1:7401:7400"], volumes: ["two:/var/lib/carrel"] }
  three: { <<: *node, ports: ["127.0.0.1:7402:7400"], volumes: ["three:/var/lib/carrel"] }
volumes:
  one:
  two:
  three:
