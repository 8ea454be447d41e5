package io.pika.node.storage.cache;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.objectstore.ObjectStore;
import io.pika.node.objectstore.ObjectStoreException;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.ObjectName;
import io.pika.node.storage.format.Spool;
import java.nio.ByteBuffer;
import java.util.List;

/** The object store as tables use it: data is cached on write and on read, and verified wherever it comes from. Thread-safe. */
public final class BlockStore {
  private static final int PAGE_BYTES = DiskCache.PAGE_BYTES;

  private interface Request<T> {
    T send() throws ObjectStoreException;
  }

  private final ObjectStore objects;
  private final DiskCache cache;

  public BlockStore(ObjectStore objects, DiskCache cache) {
    this.objects = objects;
    this.cache = cache;
  }

  public String location() {
    return objects.location();
  }

  public Spool newSpool() {
    return new Spool(cache.directory());
  }

  /** Uploads a delta or pack. Its name is unique, so an existing object can only be an earlier attempt of this request. */
  public void upload(String object, ByteBuffer content) throws StorageException {
    send(() -> objects.putIfAbsent(object, content));
    for (int at = 0; at < content.limit(); at += PAGE_BYTES) {
      cache.write(new DiskCache.Page(object, at / PAGE_BYTES),
          content.slice(at, Math.min(PAGE_BYTES, content.limit() - at)));
    }
  }

  /** Appends a block's raw content. */
  public void read(Block type, BlockRef block, Spool out) throws StorageException {
    // The second attempt tells a damaged cache file from a damaged object.
    for (int attempt = 0; attempt < 2; attempt++) {
      try (Spool stored = newSpool()) {
        fetch(block, stored);
        if (Block.matches(block, stored.content())) {
          type.decode(stored.content(), block.getObject(), out);
          return;
        }
      }
      cache.evict(block.getObject());
    }
    throw Block.damaged(block.getObject(),
        "wrong checksum or length of the block at offset " + block.getOffset());
  }

  private void fetch(BlockRef block, Spool out) throws StorageException {
    long end = block.getOffset() + block.getLength();
    for (long at = block.getOffset(); at < end;) {
      var page = new DiskCache.Page(block.getObject(), at / PAGE_BYTES);
      int offset = (int) (at % PAGE_BYTES);
      int length = (int) Math.min(PAGE_BYTES - offset, end - at);
      byte[] cached = cache.read(page, offset, length);
      if (cached != null) {
        out.write(ByteBuffer.wrap(cached));
      } else {
        ByteBuffer whole = download(page);
        if (whole.limit() < offset + length) {
          return;
        }
        cache.write(page, whole);
        out.write(whole.slice(offset, length));
      }
      at += length;
    }
  }

  private ByteBuffer download(DiskCache.Page page) throws StorageException {
    return ByteBuffer.wrap(send(() -> objects.get(page.object(), page.number() * PAGE_BYTES, PAGE_BYTES)));
  }

  /** Returns false if the name is taken. Manifests bypass the disk cache. */
  public boolean putManifest(String object, Manifest manifest) throws StorageException {
    try (Spool stored = newSpool()) {
      Block.MANIFEST.encode(ByteBuffer.wrap(manifest.toByteArray()), object, stored);
      return send(() -> objects.putIfAbsent(object, stored.content()));
    }
  }

  public Manifest readManifest(String object) throws StorageException {
    try (Spool stored = newSpool(); Spool raw = newSpool()) {
      for (long page = 0; stored.size() == page * PAGE_BYTES; page++) {
        stored.write(download(new DiskCache.Page(object, page)));
      }
      Block.MANIFEST.decode(stored.content(), object, raw);
      return Manifest.parseFrom(ByteString.copyFrom(raw.content()));
    } catch (InvalidProtocolBufferException e) {
      throw Block.damaged(object, "invalid manifest");
    }
  }

  /** A table's objects: the data first, then the manifests in ascending order. */
  public List<ObjectName> list(String prefix) throws StorageException {
    return send(() -> objects.list(prefix)).stream().flatMap(key -> ObjectName.parse(prefix, key).stream())
        .toList();
  }

  public void delete(String object) throws StorageException {
    cache.evict(object);
    try {
      objects.delete(object);
    } catch (ObjectStoreException e) {
      throw translate(e);
    }
  }

  private static <T> T send(Request<T> request) throws StorageException {
    try {
      return request.send();
    } catch (ObjectStoreException e) {
      throw translate(e);
    }
  }

  private static StorageException translate(ObjectStoreException e) {
    String message = String.valueOf(e.getMessage());
    return e.kind() == ObjectStoreException.Kind.UNAVAILABLE
        ? StorageException.unavailable(message)
        : StorageException.broken(message);
  }
}
