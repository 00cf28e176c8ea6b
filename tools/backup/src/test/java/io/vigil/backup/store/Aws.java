package io.vigil.backup.store;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.utils.internal.SystemSettingUtilsTestBackdoor;

/** Replaces the environment that the SDK sees, so that no test reaches a real account or host. */
public final class Aws {
  private static final String NOBODY = "http://127.0.0.1:1";

  private Aws() {}

  static void use(Map<String, String> environment) {
    Map<String, String> all = new HashMap<>();
    System.getenv().keySet().stream()
        .filter(name -> name.matches("(?i)AWS_.*|.*_proxy"))
        .forEach(name -> all.put(name, null));
    all.put("AWS_CONFIG_FILE", "/dev/null");
    all.put("AWS_SHARED_CREDENTIALS_FILE", "/dev/null");
    all.put("AWS_ENDPOINT_URL_STS", NOBODY);
    all.put("AWS_EC2_METADATA_SERVICE_ENDPOINT", NOBODY);
    all.put("AWS_CONTAINER_SERVICE_ENDPOINT", NOBODY);
    all.putAll(environment);
    SystemSettingUtilsTestBackdoor.clearEnvironmentVariableOverrides();
    all.forEach(SystemSettingUtilsTestBackdoor::addEnvironmentVariableOverride);
    System.clearProperty(SdkSystemSetting.AWS_REGION.property());
  }

  public static Store open(String destination, Map<String, String> environment) throws IOException {
    return open(destination, environment, System.err::println);
  }

  static Store open(String destination, Map<String, String> environment, Consumer<String> log)
      throws IOException {
    use(environment);
    return Stores.open(destination, log);
  }
}
