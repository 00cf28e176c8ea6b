package io.vigil.lua;

import io.vigil.lua.compiler.Prototype;
import java.lang.reflect.ClassFileFormatVersion;

/** Compiles Lua functions to JVM classes. Before Java 25 every function stays interpreted. */
interface BytecodeCompiler {
  int JAVA_25_CLASS_VERSION = 69;

  /** Returns null if the function has to stay interpreted. */
  Translated compile(Prototype prototype);

  static BytecodeCompiler forThisJvm() {
    if (ClassFileFormatVersion.latest().major() < JAVA_25_CLASS_VERSION) {
      return prototype -> null;
    }
    try {
      return Class.forName("io.vigil.lua.ClassFileCompiler")
          .asSubclass(BytecodeCompiler.class)
          .getDeclaredConstructor()
          .newInstance();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("The build lacks its Java 25 classes", e);
    }
  }
}
