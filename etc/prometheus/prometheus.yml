# How Prometheus reads a cluster: an example for one machine as ./pika up starts it. Give the addresses of yours.
# Both tokens are files with nothing but the token. The manager's is one of the role viewer:
#   ./pika token create prometheus --role viewer
global:
  scrape_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  # All managers: the one that leads tells of the cluster, the others of themselves and who leads.
  - job_name: pika-manager
    authorization:
      credentials_file: manager.token
    static_configs:
      - targets: ["127.0.0.1:9300"]

  # Nodes on loopback ask for no token; beyond it, that of their setting admin-token-file.
  - job_name: pika-node
    # authorization:
    #   credentials_file: node.token
    static_configs:
      - targets: ["127.0.0.1:8221", "127.0.0.1:8222", "127.0.0.1:8223"]
      # With ./pika up --serverless, add the gateway. Leave out compute nodes: they restart at every suspend.
      # - targets: ["127.0.0.1:8220"]
