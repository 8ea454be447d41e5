package io.pika.node.storage.history;

import io.pika.core.rpc.HistoryProto.TableDescriptor;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.format.Block;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The manager's description of a table, in {@code descriptors/VERSION.descriptor}. Only the highest version is kept. Thread-safe. */
public final class Descriptors {
  static final String DIRECTORY = "descriptors/";
  private static final String SUFFIX = ".descriptor";

  private final BlockStore blocks;
  private final String directory;

  public Descriptors(BlockStore blocks, String prefix) {
    this.blocks = blocks;
    this.directory = prefix + DIRECTORY;
  }

  public void put(TableDescriptor descriptor) throws StorageException {
    blocks.putMessage(Block.DESCRIPTOR,
        String.format(Locale.ROOT, "%s%019d%s", directory, descriptor.getVersion(), SUFFIX), descriptor);
    List<String> keys = keys();
    for (int i = 0; i < keys.size() - 1; i++) {
      blocks.delete(keys.get(i));
    }
  }

  public Optional<TableDescriptor> newest() throws StorageException {
    List<String> keys = keys();
    if (keys.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(blocks.findMessage(Block.DESCRIPTOR, keys.getLast(), TableDescriptor.parser())
        .orElseThrow(() -> StorageException
            .unavailable("object " + keys.getLast() + " was superseded during the read")));
  }

  private List<String> keys() throws StorageException {
    return new Listing(blocks, directory).toList().stream().filter(key -> key.endsWith(SUFFIX)).toList();
  }

  /** 0 if there is none. */
  public long newestVersion() throws StorageException {
    List<String> keys = keys();
    return keys.isEmpty()
        ? 0
        : Long.parseLong(keys.getLast().substring(directory.length()).replace(SUFFIX, ""));
  }
}
