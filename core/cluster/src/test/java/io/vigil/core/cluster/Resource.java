package io.vigil.core.cluster;

import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Files beside the tests. */
public final class Resource {
  private Resource() {}

  public static String text(String path) {
    try (var file = Resource.class.getResourceAsStream(path)) {
      return new String(file.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new AssertionError(path, e);
    }
  }
}
