package io.pika.manager.metadatabackup;

import com.google.protobuf.ByteString;
import io.pika.core.bytes.Bytes;
import io.pika.core.encryption.DataKey;
import io.pika.core.encryption.KeyException;
import io.pika.core.encryption.KeyId;
import io.pika.core.encryption.MasterKeys;
import io.pika.core.meta.Write;
import io.pika.core.rpc.EncryptionProto.Keyring;
import io.pika.core.rpc.ObjectsProto.MetadataBackupEntry;
import io.pika.core.rpc.ObjectsProto.MetadataBackupHeader;
import io.pika.core.rpc.ObjectsProto.MetadataBackupPart;
import io.pika.manager.jobs.objects.EncryptedObjects;
import io.pika.manager.jobs.objects.ManagerObjects;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * One backup in the object store: a snapshot of the metadata, followed by its changes. Not thread-safe, and useless after a failure.
 *
 * <pre>
 * metadata/SERIES/header
 * metadata/SERIES/part-NUMBER    from 0, without gaps
 * </pre>
 */
final class BackupSeries {
  private static final int VERSION = 1;
  private static final String ROOT = "metadata/";
  private static final Pattern NAME = Pattern.compile(ROOT + "\\d{12}/(header|part-\\d{8})");
  private static final int PART_BYTES = 1 << 20;

  /** The metadata store at one moment. */
  record Contents(NavigableMap<Bytes, Bytes> entries, long atMs) {}

  private final ManagerObjects objects;
  private final long series;
  private final MetadataBackupPart.Builder part = MetadataBackupPart.newBuilder();
  private int partBytes;
  private int parts;
  private long bytes;

  private BackupSeries(ManagerObjects objects, long series) {
    this.objects = objects;
    this.series = series;
  }

  /** Leadership is checked after the listing, so a deposed manager never gets a higher number than its successor. */
  static BackupSeries begin(ManagerObjects objects, MasterKeys masters, BooleanSupplier leads)
      throws IOException {
    long series = names(objects).stream().mapToLong(BackupSeries::seriesOf).max().orElse(0) + 1;
    MetadataBackupHeader.Builder header = MetadataBackupHeader.newBuilder().setVersion(VERSION);
    if (!masters.isEmpty()) {
      KeyId id = new KeyId(UUID.randomUUID(), 1);
      byte[] secret = new byte[DataKey.SECRET_BYTES];
      new SecureRandom().nextBytes(secret);
      header
          .setKeyring(Keyring.newBuilder().setId(id.keyring().toString()).addKeys(masters.wrap(id, secret)));
    }
    if (!leads.getAsBoolean() || !objects.put(headerName(series), header.build().toByteArray())) {
      throw new IOException("another manager is writing a backup");
    }
    return new BackupSeries(new EncryptedObjects(objects, new SeriesKey(header.build(), masters)), series);
  }

  void add(Write write) throws IOException {
    MetadataBackupEntry.Builder entry = MetadataBackupEntry.newBuilder()
        .setKey(ByteString.copyFrom(write.key().array()));
    if (write instanceof Write.Put put) {
      entry.setValue(ByteString.copyFrom(put.value().array()));
    }
    int size = entry.getKey().size() + entry.getValue().size();
    if (partBytes > 0 && partBytes + size > PART_BYTES) {
      upload();
    }
    part.addEntries(entry);
    partBytes += size;
    bytes += size;
  }

  /** Makes what was added visible to a restore, all or nothing. */
  void commit(long nowMs) throws IOException {
    part.setCompleteMs(Math.max(1, nowMs));
    upload();
  }

  private void upload() throws IOException {
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(compressed)) {
      part.build().writeTo(out);
    }
    // Only this object writes to its series, so an existing part comes from a repeated request.
    boolean _ = objects.put(partName(series, parts++), compressed.toByteArray());
    part.clear();
    partBytes = 0;
  }

  int parts() {
    return parts;
  }

  /** Before compression. */
  long bytes() {
    return bytes;
  }

  /** The objects of earlier series, which may be deleted after a commit. */
  List<String> olderObjects() throws IOException {
    return names(objects).stream().filter(name -> seriesOf(name) < series).toList();
  }

  void delete(String name) throws IOException {
    objects.delete(name);
  }

  /** Empty if no backup was ever completed. A damaged backup is an error, and never replaced by an older one. */
  static Optional<Contents> readNewest(ManagerObjects objects, MasterKeys masters) throws IOException {
    NavigableMap<Long, Integer> partsBySeries = new TreeMap<>();
    for (String name : names(objects)) {
      if (!name.equals(headerName(seriesOf(name)))) {
        partsBySeries.merge(seriesOf(name), 1, Integer::sum);
      }
    }
    for (var series : partsBySeries.descendingMap().entrySet()) {
      Contents contents = read(objects, masters, series.getKey(), series.getValue());
      if (contents.atMs() != 0) {
        return Optional.of(contents);
      }
    }
    return Optional.empty();
  }

  private static Contents read(ManagerObjects objects, MasterKeys masters, long series, int parts)
      throws IOException {
    MetadataBackupHeader header = MetadataBackupHeader.parseFrom(require(objects, headerName(series)));
    if (header.getVersion() != VERSION) {
      throw new IOException("the backup has format version " + header.getVersion()
          + "; restore it with the version that wrote it");
    }
    ManagerObjects decrypting = new EncryptedObjects(objects, new SeriesKey(header, masters));
    NavigableMap<Bytes, Bytes> entries = new TreeMap<>();
    List<MetadataBackupEntry> uncommitted = new ArrayList<>();
    long atMs = 0;
    for (int number = 0; number < parts; number++) {
      MetadataBackupPart part = decode(decrypting, partName(series, number));
      uncommitted.addAll(part.getEntriesList());
      if (part.getCompleteMs() != 0) {
        uncommitted.forEach(entry -> entries.compute(Bytes.of(entry.getKey().toByteArray()),
            (_, _) -> entry.hasValue() ? Bytes.of(entry.getValue().toByteArray()) : null));
        uncommitted.clear();
        atMs = part.getCompleteMs();
      }
    }
    return new Contents(entries, atMs);
  }

  private static MetadataBackupPart decode(ManagerObjects objects, String name) throws IOException {
    byte[] compressed = require(objects, name);
    try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(compressed))) {
      return MetadataBackupPart.parseFrom(in);
    } catch (IOException e) {
      throw new IOException("object " + name + " is damaged", e);
    }
  }

  private static byte[] require(ManagerObjects objects, String name) throws IOException {
    return objects.get(name).orElseThrow(() -> new IOException("object " + name + " is missing"));
  }

  private static List<String> names(ManagerObjects objects) throws IOException {
    List<String> names = new ArrayList<>();
    List<String> page;
    do {
      page = objects.list(ROOT, names.isEmpty() ? "" : names.getLast(), ManagerObjects.MAX_PAGE);
      names.addAll(page);
    } while (page.size() == ManagerObjects.MAX_PAGE);
    return names.stream().filter(NAME.asMatchPredicate()).toList();
  }

  private static long seriesOf(String name) {
    return Long.parseLong(name, ROOT.length(), name.lastIndexOf('/'), 10);
  }

  private static String headerName(long series) {
    return String.format(Locale.ROOT, "%s%012d/header", ROOT, series);
  }

  private static String partName(long series, int number) {
    return String.format(Locale.ROOT, "%s%012d/part-%08d", ROOT, series, number);
  }

  private record SeriesKey(MetadataBackupHeader header, MasterKeys masters) implements EncryptedObjects.Keys {
    @Override
    public Optional<DataKey> current() throws KeyException {
      Keyring keyring = header.getKeyring();
      return keyring.getKeysCount() == 0
          ? Optional.empty()
          : Optional.of(
              new DataKey(KeyId.of(keyring, keyring.getKeys(0)),
                  masters.unwrap(keyring, keyring.getKeys(0))));
    }

    @Override
    public DataKey find(KeyId id) throws KeyException {
      return current().orElseThrow(() -> new KeyException("the backup's header lacks key " + id));
    }
  }
}
