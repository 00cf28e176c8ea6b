package io.vigil.core.script;

import io.vigil.core.env.Env;
import io.vigil.lua.Background;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Translates functions of scripts outside the core. One that cannot be translated runs on. */
record ScriptTranslation(Env env) implements Background {
  @Override
  public <T> void submit(Supplier<T> job, Consumer<T> completion) {
    env.offload()
        .submit(
            "scripts",
            job::get,
            (result, failure) -> {
              if (failure == null) {
                completion.accept(result);
              } else {
                env.log().warning("A function of a script cannot be translated: " + failure);
              }
            });
  }
}
