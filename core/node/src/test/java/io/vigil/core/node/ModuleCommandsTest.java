package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class ModuleCommandsTest {
  @Test
  void noneCanBeLoadedOrUnloaded() {
    CommandTester tester = new CommandTester("enable-module-command yes");
    assertThat(tester.text("MODULE", "UNLOAD", "ReJSON")).contains("data types, can't unload");
    assertThat(tester.text("MODULE", "LOAD", "/usr/lib/search.so", "x"))
        .isEqualTo("-ERR Error loading the extension. Please check the server logs.\r\n");
    assertThat(tester.text("MODULE", "UNLOAD", "graph"))
        .isEqualTo("-ERR Error unloading module: no such module with that name\r\n");
  }

  @Test
  void theBuiltInModulesAreListed() {
    CommandTester tester = new CommandTester("vigil-redis-version 8");
    String list = tester.text("MODULE", "LIST");
    assertThat(list.replace("\r\n", " "))
        .startsWith("*5 *8 $4 name $6 ReJSON $3 ver :80800 $4 path $0  $4 args *0 ")
        .contains(" bf ", " timeseries ", " search ", " vectorset ");
    assertThat(tester.text("HELLO", "2")).endsWith(list);
    assertThat(tester.text("INFO", "modules")).contains("\r\nmodule:name=bf,ver=80800,api=1,");
  }

  @Test
  void aConfigurationMayLoadWhatIsBuiltIn() {
    CommandTester tester =
        new CommandTester(
            "loadmodule ./modules/rejson.so\n"
                + "loadmodule /lib/redisbloom.so\n"
                + "loadmodule redisearch.so");
    assertThat(tester.text("PING")).isEqualTo("+PONG\r\n");
    assertThatThrownBy(() -> new CommandTester("loadmodule redisbloom.so ERROR_RATE 0.1"))
        .hasMessageContaining("takes no arguments");
    assertThatThrownBy(() -> new CommandTester("loadmodule redisgraph.so"))
        .hasMessageContaining("needs loadable modules");
  }

  @Test
  void loadingNeedsASetting() {
    CommandTester tester = new CommandTester("enable-debug-command yes");
    assertThat(tester.text("MODULE", "LIST")).startsWith("*5\r\n");
    assertThat(tester.text("MODULE", "LOADEX", "/usr/lib/search.so"))
        .isEqualTo(
            "-ERR MODULE command not allowed. If the enable-module-command option is set to"
                + " \"local\", you can run it from a local connection, otherwise you need to set"
                + " this option in the configuration file, and then restart the server.\r\n");
  }
}
