package io.pika.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufConvertible;
import java.io.IOException;
import java.io.InputStream;
import org.junit.jupiter.api.Test;

class EarlyClassesTest {
  @Test
  void everyClassOfAJarIsLoaded() {
    assertThat(EarlyClasses.loadAllBeside(ByteBuf.class)).isGreaterThan(100);
  }

  /** As for one from a start cache that was made in another directory, which is gone: in an image, or on another machine. */
  @Test
  void aClassThatHasLostItsCodeSourceIsFoundInItsJar() throws IOException {
    class WithoutSources extends ClassLoader {
      Class<?> define(Class<?> original) throws IOException {
        try (InputStream file = original.getResourceAsStream(original.getSimpleName() + ".class")) {
          byte[] code = file.readAllBytes();
          return defineClass(original.getName(), code, 0, code.length);
        }
      }
    }
    Class<?> sample = new WithoutSources().define(ByteBufConvertible.class);

    assertThat(sample.getProtectionDomain().getCodeSource().getLocation()).isNull();
    assertThat(EarlyClasses.loadAllBeside(sample)).isGreaterThan(100);
  }

  /** As here, where the tests' own classes lie in a directory. */
  @Test
  void whatComesFromNoJarIsLeftAlone() {
    assertThat(EarlyClasses.loadAllBeside(EarlyClassesTest.class)).isZero();
  }
}
