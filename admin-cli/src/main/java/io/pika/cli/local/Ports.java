package io.pika.cli.local;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The ports of a local cluster, all from one base: clients connect to node n at {@code base + n}.
 *
 * @param base {@value #LEAST} to {@value #MOST}, so that every port made from it is one
 */
public record Ports(int base) {
  public static final int DEFAULT_BASE = 9220;
  public static final int MAX_NODES = 64;
  public static final int LEAST = 2024;
  public static final int MOST = 55_000;
  private static final int PEER = 10_000;
  private static final int SERVICE = 9000;
  private static final int RAFT = 8000;
  private static final int ADMIN = -1000;
  private static final int HTTP_API = 70;
  private static final int MANAGER_REST = 80;
  private static final int MANAGER_RPC = 81;

  public Ports {
    if (base < LEAST || base > MOST) {
      throw new IllegalArgumentException("the base port must be from " + LEAST + " to " + MOST);
    }
  }

  public int client(int node) {
    return base + node;
  }

  public int peer(int node) {
    return base + PEER + node;
  }

  public int admin(int node) {
    return base + ADMIN + node;
  }

  public int service(int node) {
    return base + SERVICE + node;
  }

  public int raft(int node) {
    return base + RAFT + node;
  }

  /** The port that users connect to. */
  public int main(Member.Fixed member) {
    return switch (member) {
      case Member.Numbered node -> client(node.number());
      case Member.Standalone _ -> client(0);
      case Member.Manager manager -> rest(manager);
    };
  }

  /** The port of {@code /ready}. */
  public int health(Member.Fixed member) {
    return switch (member) {
      case Member.Numbered node -> admin(node.number());
      // Of its compute node, which starts last.
      case Member.Standalone _ -> admin(1);
      case Member.Manager manager -> rest(manager);
    };
  }

  private int rest(Member.Manager manager) {
    return managerRest() + 2 * (manager.number() - 1);
  }

  int rpc(Member.Manager manager) {
    return managerRpc() + 2 * (manager.number() - 1);
  }

  public int httpApi() {
    return base + HTTP_API;
  }

  public int managerRest() {
    return base + MANAGER_REST;
  }

  public int managerRpc() {
    return base + MANAGER_RPC;
  }

  /** What a process listens on, by what it is for. */
  public Map<String, Integer> of(Member.Fixed member) {
    Map<String, Integer> ports = new LinkedHashMap<>();
    switch (member) {
      case Member.Manager manager -> {
        ports.put("REST", rest(manager));
        ports.put("nodes", rpc(manager));
      }
      case Member.Standalone _ -> {
        ports.put("clients", client(0));
        ports.put("REST", managerRest());
        ports.put("health", admin(0));
        ports.put("health of compute", admin(1));
        ports.put("raft", raft(1));
      }
      case Member.Numbered node -> {
        ports.put("clients", client(node.number()));
        ports.put("other nodes", peer(node.number()));
        ports.put("health", admin(node.number()));
      }
    }
    if (member instanceof Member.Gateway || member instanceof Member.Standalone) {
      ports.put("the HTTP API", httpApi());
    }
    if (member instanceof Member.StorageNode(int number)) {
      ports.put("WAL and storage", service(number));
      ports.put("raft", raft(number));
    }
    return ports;
  }
}
