package io.vigil.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ClientChecksTest {
  @Test
  void eachLibraryWithAShortTimeoutIsNamedOnce() {
    String clients =
        "id=1 name=jedis lib-name=Lettuce\nid=2 lib-name=GlidePy\nid=3 lib-name=GlideJava\nid=4\n";
    assertThat(ClientChecks.notes(clients)).singleElement().asString().contains("GLIDE", "250 ms");
  }
}
