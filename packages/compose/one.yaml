# One node. After `up`: exec carrel carrel machine found --host localhost
services:
  carrel:
    image: localhost/carrel:0.1.0
    command: [carrel, machine, run]
    restart: unless-stopped
    ports: ["127.0.0.1:7400:7400"]
    volumes: ["data:/var/lib/carrel"]
volumes:
  data:
