# Scrapes the cluster of ./pika up. Replace the addresses with your own.
# Each token file contains only the token. The managers need one with the viewer role:
#   ./pika token create prometheus --role viewer
global:
  scrape_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  # List all managers. The leader reports on the cluster; a standby reports on itself.
  - job_name: pika-manager
    authorization:
      credentials_file: manager.token
    static_configs:
      - targets: ["127.0.0.1:9300"]

  # Nodes with admin-token-file need that token. The Compose and Kubernetes files set one.
  - job_name: pika-node
    # authorization:
    #   credentials_file: node.token
    static_configs:
      - targets: ["127.0.0.1:8221", "127.0.0.1:8222", "127.0.0.1:8223"]
      # With ./pika up --serverless, add the gateway. Leave out compute nodes: they restart at every suspend.
      # - targets: ["127.0.0.1:8220"]
