package io.pika.manager.jobs.usagearchive;

import io.pika.manager.control.Term;
import io.pika.manager.control.usage.DueSegments;
import io.pika.manager.control.usage.Metering;
import io.pika.manager.control.usage.Segment;
import io.pika.manager.jobs.objects.EncryptedObjects;
import io.pika.manager.jobs.objects.ManagerObjects;
import io.pika.manager.jobs.objects.StorageObjects;
import io.pika.manager.jobs.task.NodeChannels;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * The usage segments in the object store, named {@code usage/DATE-DIGEST-N}. Only the index in the metadata store says which of them
 * count. An object that a crash or a restore of older metadata leaves without an index entry is reused or ignored, and expires with its
 * day. All methods block.
 */
public final class UsageArchive implements Segment.Reader {
  private static final String PREFIX = "usage/";
  private static final int DIGEST_BYTES = 12;

  private final ManagerObjects objects;

  public UsageArchive(ManagerObjects objects) {
    this.objects = objects;
  }

  public static UsageArchive of(Term term, NodeChannels channels) {
    return new UsageArchive(EncryptedObjects.of(StorageObjects.of(term, channels), term.keyrings()));
  }

  @Override
  public byte[] read(String object) throws IOException {
    byte[] content = objects.get(PREFIX + object)
        .orElseThrow(() -> new IOException("object " + PREFIX + object + " is missing"));
    if (!object.contains(digest(content))) {
      throw new IOException("object " + PREFIX + object + " is damaged");
    }
    return content;
  }

  /** Moves what is due. Returns false if it should be repeated, because records changed meanwhile or a transaction failed. */
  public boolean move(Metering metering) throws IOException {
    DueSegments due = metering.dueSegments();
    for (Optional<Segment> next = due.next(); next.isPresent(); next = due.next()) {
      if (!metering.archived(next.get(), upload(metering, next.get()))) {
        return false;
      }
    }
    return true;
  }

  private String upload(Metering metering, Segment segment) throws IOException {
    byte[] content = segment.encode();
    String stem = LocalDate.ofEpochDay(segment.day()) + "-" + digest(content) + "-";
    for (int number = 0;; number++) {
      String object = stem + number;
      if (!metering.isIndexed(segment, object) && (objects.put(PREFIX + object, content)
          || objects.get(PREFIX + object).map(stored -> Arrays.equals(stored, content)).orElse(false))) {
        return object;
      }
    }
  }

  /** Deletes the objects of earlier days. */
  public void expire(int firstDay) throws IOException {
    String firstKept = PREFIX + LocalDate.ofEpochDay(firstDay);
    String after = "";
    while (true) {
      List<String> page = objects.list(PREFIX, after, ManagerObjects.MAX_PAGE);
      for (String name : page) {
        if (name.compareTo(firstKept) >= 0) {
          return;
        }
        objects.delete(name);
      }
      if (page.size() < ManagerObjects.MAX_PAGE) {
        return;
      }
      after = page.getLast();
    }
  }

  private static String digest(byte[] content) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content), 0, DIGEST_BYTES);
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
