package io.vigil.arch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.base.PlantedBug;
import io.vigil.core.env.Env;
import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class PlantedBugTest {
  private static final URL CORE = Env.class.getProtectionDomain().getCodeSource().getLocation();

  @Test
  void coreRejectsEveryBugWithoutTheSimulator() throws Exception {
    try (URLClassLoader shipped = new URLClassLoader(new URL[] {CORE}, null)) {
      Class<?> env = shipped.loadClass(Env.class.getName());
      Constructor<?> constructor =
          env.getConstructor(
              Arrays.stream(env.getRecordComponents())
                  .map(RecordComponent::getType)
                  .toArray(Class<?>[]::new));
      Object[] arguments = new Object[constructor.getParameterCount()];
      for (Object bug : shipped.loadClass(PlantedBug.class.getName()).getEnumConstants()) {
        arguments[arguments.length - 1] = bug;
        if (bug.toString().equals("NONE")) {
          assertThat(constructor.newInstance(arguments)).isInstanceOf(env);
        } else {
          assertThatThrownBy(() -> constructor.newInstance(arguments))
              .hasRootCauseMessage(bug + " can be planted only in the simulator");
        }
      }
    }
  }
}
