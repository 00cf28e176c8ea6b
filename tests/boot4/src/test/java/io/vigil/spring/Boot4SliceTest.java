package io.vigil.spring;

import org.junit.jupiter.api.Tag;
import org.springframework.boot.data.redis.test.autoconfigure.DataRedisTest;

@Tag("extended")
@DataRedisTest
class Boot4SliceTest extends SliceCases {}
