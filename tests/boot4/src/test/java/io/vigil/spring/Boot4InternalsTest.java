package io.vigil.spring;

class Boot4InternalsTest extends InternalsTest {}
