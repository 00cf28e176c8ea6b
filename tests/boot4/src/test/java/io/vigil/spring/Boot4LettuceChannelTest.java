package io.vigil.spring;

class Boot4LettuceChannelTest extends LettuceChannelTest {}
