package io.vigil.core.acl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.core.config.ConfigError;
import io.vigil.core.config.ConfigLoader;
import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Env;
import io.vigil.core.node.ManualEnv;
import io.vigil.core.node.MemoryDisk;
import io.vigil.core.session.Sessions;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.CommandTable;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Users and where they are kept, without a node around them. */
class AccessControlTest {
  private final MemoryDisk disk = new MemoryDisk();

  private AccessControl access(String options) throws ConfigError {
    Env env = new ManualEnv().env(disk);
    Settings settings = new Settings(env.host());
    settings.vigilRedisVersion.defaultTo("7"); // The expected rules are summarized.
    new ConfigLoader(new ConfigRegistry(settings), disk, env.host(), env.log(), false)
        .load(null, null, options);
    CommandTable table = new CommandTable((context, flags) -> null);
    for (String name : List.of("get", "set")) {
      table.add(CommandSpec.command(name).arity(-2).handler(_ -> {}));
    }
    Sessions sessions = new Sessions(settings, env.clock(), env.timers(), env.log());
    AccessControl access = new AccessControl(env, settings, table, sessions);
    access.loadAtStart();
    return access;
  }

  private void file(String text) {
    disk.put("users", text.getBytes(StandardCharsets.ISO_8859_1));
  }

  private List<String> lines(AccessControl access) {
    return access.users().stream().map(access::line).toList();
  }

  @Test
  void passwordsAreKeptAsHashes() throws Exception {
    AccessControl access = access("user bob on >foobared >foobared >other <other");
    assertThat(access.user("bob").passwords())
        .containsExactly("1b58ee375b42e41f0e48ef2ff27d10a5b1f6924a9acdcdba7cae868e7adce6bf");
    assertThat(access.user("bob").accepts("foobared")).isTrue();
    assertThat(access.user("bob").accepts("foobare")).isFalse();
    assertThat(access.user("bob").accepts("")).isFalse();
    assertThat(access.user("bob").accepts("other")).isFalse();
  }

  @Test
  void aFileIsReadAndWritten() throws Exception {
    file("user alice on nopass ~a +get\n\n  user bob (~b +get)\r\n");
    AccessControl access = access("aclfile users");
    assertThat(lines(access))
        .containsExactly(
            "user alice on nopass ~a resetchannels -@all +get",
            "user bob off resetchannels -@all (~b resetchannels -@all +get)",
            "user default on nopass ~* &* +@all");
    access.setUser("alice", List.of("off"), null);
    access.saveFile();
    assertThat(new String(disk.bytes("users"), StandardCharsets.ISO_8859_1))
        .isEqualTo(String.join("\n", lines(access)) + "\n");
    assertThat(access.configurationLines()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"user app on >other", "user default on nopass ~* +@all"})
  void noFileCancelsRequirepass(String line) throws Exception {
    file(line);
    for (String source : List.of("aclfile users", line)) {
      AccessControl access = access("requirepass secret\n" + source);
      assertThat(access.defaultUser().accepts("")).isFalse();
      if (access.hasFile()) {
        assertThat(access.loadFile(null)).isNull();
      }
      assertThat(access.defaultUser().accepts("")).isFalse();
      assertThat(access.defaultUser().accepts("secret")).isTrue();
    }
  }

  @Test
  void aMissingLineNeverOpensTheDefaultUser() throws Exception {
    file("user app on");
    AccessControl access = access("aclfile users");
    access.setUser("default", List.of(">secret"), null);
    assertThat(access.loadFile(null)).isNull();
    access.saveFile();
    file("user app on");
    assertThat(access.loadFile(null)).contains("no longer has a line for the default user");
    assertThat(access.defaultUser().accepts("")).isFalse();

    file("user default on nopass +@all");
    assertThat(access.loadFile(null)).isNull();
    assertThat(access.defaultUser().hasNoPassword()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"user a\ton\t>secret", "user a +get\t>secret", "user a (+no >secret)"})
  void anErrorInAFileRepeatsNoPassword(String line) {
    file(line);
    assertThatThrownBy(() -> access("aclfile users"))
        .hasMessageContaining("users:1")
        .hasMessageNotContaining("secret");
  }

  @Test
  void aFileIsNotMisreadForTheWayItWasSaved() throws Exception {
    file("\u00ef\u00bb\u00bfuser a on >voil\u00e0\r\n");
    AccessControl access = access("aclfile users");
    file("\u00ff\u00fe" + "user b on\r\n".replaceAll("(?s).", "$0\0"));
    assertThat(access.loadFile(null)).contains("'users'", "UTF-16", "save it as UTF-8");
    file("# mine\ruser b on\r");
    assertThat(access.loadFile(null)).contains("carriage return");
    file("user a on\n# mine\ruser b on\n");
    assertThat(access.loadFile(null)).contains("users:2", "carriage return");
    file("user b on\u00a0>secret\n");
    assertThat(access.loadFile(null)).contains("non-breaking").doesNotContain("secret");
    assertThat(access.user("a").accepts("voil\u00e0")).isTrue();
  }

  @Test
  void everythingWrongWithAFileIsTold() throws Exception {
    file("");
    AccessControl access = access("aclfile users");
    access.setUser("kept", List.of("on"), null);
    file("usr x\nuser a +nosuch ~a #1 >secret\nuser a on\nuser b (~x\n");
    assertThat(access.loadFile(null))
        .isEqualTo(
            "users:1 should start with user keyword followed by the username. "
                + "users:2: Error in applying operation '+nosuch': Unknown command or category name"
                + " in ACL. users:2: The password hash must be exactly 64 characters and contain"
                + " only lowercase hexadecimal characters. "
                + "WARNING: Duplicate user 'a' found on line 3. "
                + "users:4: Unmatched parenthesis in selector definition."
                + "WARNING: ACL errors detected, no change to the previously active ACL rules was"
                + " performed");
    assertThat(access.user("kept")).isNotNull();
    assertThat(access.user("a")).isNull();
    disk.delete("users");
    assertThat(access.loadFile(null)).startsWith("Error loading ACLs, opening file 'users': ");
  }

  @Test
  void aWrongUserLineStopsTheStartWithoutItsPassword() {
    assertThatThrownBy(() -> access("# x\nuser bob on >secret +nosuch"))
        .isInstanceOf(ConfigError.class)
        .hasMessageContaining("at line 3\n>>> 'user bob (redacted)'\n")
        .hasMessageContaining("Error in user declaration '+nosuch': Unknown command")
        .hasMessageNotContaining("secret");
    assertThatThrownBy(() -> access("user bob on\nuser bob off"))
        .hasMessageContaining("Duplicate user found");
    assertThatThrownBy(() -> access("user bob on\naclfile users"))
        .hasMessageContaining("but not both");
    assertThatThrownBy(() -> access("aclfile nowhere"))
        .hasMessageContaining("Aborting Redis startup because of ACL errors");
  }

  @Test
  void theConfigurationGetsALineForEachUser() throws Exception {
    AccessControl access = access("requirepass foobared\nuser bob on");
    assertThat(access.configurationLines())
        .containsExactly(
            "user bob on resetchannels -@all",
            "user default on"
                + " #1b58ee375b42e41f0e48ef2ff27d10a5b1f6924a9acdcdba7cae868e7adce6bf ~* &* +@all");
  }

  @Test
  void linesOfTheConfigurationAreReadBackAsTheyWere() throws Exception {
    AccessControl access = access("");
    List<String> rules = List.of("on", "nopass", "~a\"b", "+get", "(~\\x\u00e9 +set)");
    access.setUser("o'neil", rules, null);
    AccessControl again = access(String.join("\n", access.configurationLines()));
    assertThat(again.line(again.user("o'neil")))
        .isEqualTo(access.line(access.user("o'neil")))
        .contains(" ~a\"b ", "(~\\x\u00e9 ");
  }

  @Test
  void aPasswordWithoutItsPrefixIsNamedButNotShown() {
    file("user bob on secret ~*\n");
    for (String options : List.of("user bob on secret ~*", "user bob > secret", "aclfile users")) {
      assertThatThrownBy(() -> access(options))
          .hasMessageContaining("Syntax error. A password needs '>'")
          .hasMessageNotContaining("secret");
    }
  }
}
