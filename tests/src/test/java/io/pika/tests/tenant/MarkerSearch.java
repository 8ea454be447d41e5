package io.pika.tests.tenant;

import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.ZstdException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;

/** Searches files for a text, also inside the compressed blocks of the object format. */
final class MarkerSearch {
  private static final Pattern BLOCK_HEADER = Pattern.compile("PK[A-Z]{2}\0\0\0.", Pattern.DOTALL);
  /** Found wherever it is, so a block that only claims to be encrypted is searched too. */
  private static final Pattern ZSTD_MAGIC = Pattern.compile("\\x28\\xb5\\x2f\\xfd");
  private static final int SEGMENT_BYTES = 128 << 10;

  private MarkerSearch() {}

  /** The paths of the files with the marker, relative to the root. The empty marker matches every file. */
  static List<String> filesWith(String marker, Path root) throws IOException {
    List<String> found = new ArrayList<>();
    Files.walkFileTree(root, new SimpleFileVisitor<>() {
      @Override
      public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
        try {
          if (marker.isEmpty() || contains(Files.readAllBytes(file), marker)) {
            found.add(root.relativize(file).toString());
          }
          return FileVisitResult.CONTINUE;
        } catch (IOException e) {
          return visitFileFailed(file, e);
        }
      }

      @Override
      public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
        return e instanceof NoSuchFileException ? FileVisitResult.CONTINUE : super.visitFileFailed(file, e);
      }
    });
    return found;
  }

  private static boolean contains(byte[] content, String marker) {
    String text = new String(content, StandardCharsets.ISO_8859_1);
    return text.contains(marker)
        || BLOCK_HEADER.matcher(text).results()
            .anyMatch(header -> inflate(content, header.end()).contains(marker))
        || ZSTD_MAGIC.matcher(text).results()
            .anyMatch(frame -> decompress(content, frame.start()).contains(marker));
  }

  /** Empty if no segment of a version 4 block starts there. Its length is in the four bytes before it. */
  private static String decompress(byte[] content, int offset) {
    int length = offset < Integer.BYTES ? 0 : ByteBuffer.wrap(content).getInt(offset - Integer.BYTES);
    if (length <= 0 || length > content.length - offset) {
      return "";
    }
    byte[] raw = new byte[SEGMENT_BYTES];
    try (ZstdDecompressCtx zstd = new ZstdDecompressCtx()) {
      int rawBytes = zstd.decompressByteArray(raw, 0, raw.length, content, offset, length);
      return new String(raw, 0, rawBytes, StandardCharsets.ISO_8859_1);
    } catch (ZstdException notZstd) {
      return "";
    }
  }

  /** Empty if no deflate stream starts there. */
  private static String inflate(byte[] content, int offset) {
    try (Inflater inflater = new Inflater(true);
        InputStream in = new InflaterInputStream(
            new ByteArrayInputStream(content, offset, content.length - offset), inflater)) {
      return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
    } catch (IOException notDeflate) {
      return "";
    }
  }
}
