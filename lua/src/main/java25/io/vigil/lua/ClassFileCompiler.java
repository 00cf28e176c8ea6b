package io.vigil.lua;

import io.vigil.lua.compiler.Prototype;

/** Compiles with the class-file API, which is not loaded until the first function gets hot. */
final class ClassFileCompiler implements BytecodeCompiler {
  @Override
  public Translated compile(Prototype prototype) {
    return Translator.translate(prototype);
  }
}
