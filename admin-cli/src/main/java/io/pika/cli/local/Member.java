package io.pika.cli.local;

/** One process of a local cluster. */
public sealed interface Member {
  /** Names its files and is shown: {@code manager}, {@code node-1}. */
  String name();

  /** Started by {@code ./pika up}, on ports that follow from the base port. */
  sealed interface Fixed extends Member {}

  /** A node process with fixed ports. */
  sealed interface Numbered extends Fixed {
    /** The offset of its ports. */
    int number();

    @Override
    default String name() {
      return "node-" + number();
    }
  }

  /** Numbers start at 1. The first manager's name has none. */
  record Manager(int number) implements Fixed {
    public Manager() {
      this(1);
    }

    @Override
    public String name() {
      return number == 1 ? "manager" : "manager-" + number;
    }
  }

  /** A node with the data role. Numbers start at 1. */
  record Node(int number) implements Numbered {}

  /** A node with the data, wal and storage roles. It takes over the name and the files of the {@link Node} with its number. */
  record StorageNode(int number) implements Numbered {}

  /** Listens on the base port itself. */
  record Gateway() implements Numbered {
    @Override
    public int number() {
      return 0;
    }

    @Override
    public String name() {
      return "gateway-1";
    }
  }

  /** All roles in one process, on the base port. */
  record Standalone() implements Fixed {
    @Override
    public String name() {
      return "standalone";
    }
  }

  /** Started by the manager's provisioner, on any free ports. */
  record Compute(int number) implements Member {
    /** Stands for every compute process in the settings file and the command that they share. */
    public static final Compute ANY = new Compute(0);
    static final String PREFIX = "compute-";

    @Override
    public String name() {
      return number == 0 ? "compute" : PREFIX + number;
    }
  }
}
