package io.vigil.spring;

import org.junit.jupiter.api.Tag;

@Tag("extended")
class Boot4ManualExamplesTest extends ManualExamplesTest {}
