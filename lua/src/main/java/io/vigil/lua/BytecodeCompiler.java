package io.vigil.lua;

import io.vigil.lua.compiler.Prototype;

/** Compiles Lua functions to JVM classes. Before Java 25 every function stays interpreted. */
interface BytecodeCompiler {
  /** Returns null if the function has to stay interpreted. */
  Translated compile(Prototype prototype);

  static BytecodeCompiler forThisJvm() {
    // This class is new in Java 25.
    if (Class.forName(Object.class.getModule(), "java.lang.IO") == null) {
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
