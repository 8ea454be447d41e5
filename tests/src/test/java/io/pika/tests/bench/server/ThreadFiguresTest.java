package io.pika.tests.bench.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ThreadFiguresTest {
  @Test
  void theTimeInTheRunQueueIsNotCountedAsCpu() {
    ThreadFigures before = ThreadFigures.parse("C2 CompilerThre\n", "500000000 9000000000 10\n");
    ThreadFigures after = ThreadFigures.parse("C2 CompilerThre\n", "2000000000 9900000000 17\n");

    assertThat(after.minus(before)).isEqualTo(new ThreadFigures("C2 CompilerThre", 1.5, 7));
    assertThat(after.isCompiler()).isTrue();
  }
}
