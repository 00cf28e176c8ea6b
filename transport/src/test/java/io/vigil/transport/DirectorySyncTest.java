package io.vigil.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class DirectorySyncTest {
  @Test
  void onlyEinvalIsTolerated() throws IOException {
    assertThat(DirectorySync.isEinval("Invalid argument")).isTrue();
    assertThat(DirectorySync.isEinval("Input/output error")).isFalse();
    assertThat(DirectorySync.isEinval("No space left on device")).isFalse();
  }
}
