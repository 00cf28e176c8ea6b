package io.vigil.spring;

import java.io.IOException;
import org.junit.jupiter.api.Tag;

@Tag("extended")
class Boot4ReplayTest extends ReplayTest {
  Boot4ReplayTest() throws IOException {}
}
