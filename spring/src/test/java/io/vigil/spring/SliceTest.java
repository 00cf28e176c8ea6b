package io.vigil.spring;

import org.springframework.boot.test.autoconfigure.data.redis.DataRedisTest;

@DataRedisTest
class SliceTest extends SliceCases {}
