package io.vigil.spring;

class Boot4ClientCheckTest extends ClientCheckTest {}
