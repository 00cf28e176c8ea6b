package io.vigil.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ArgumentHintsTest {
  private static final List<CommandDocs> COMMANDS =
      List.of(
          command("CONFIG"),
          command("CONFIG GET", argument("parameter", "string", null, "multiple")),
          command(
              "SET",
              value("key"),
              value("value"),
              argument("condition", "oneof", null, "optional", flag("NX"), flag("XX")),
              argument("seconds", "integer", "EX", "optional")),
          command(
              "HSET",
              value("key"),
              argument("data", "block", null, "multiple", value("field"), value("value"))),
          command(
              "SORT", value("key"), argument("p", "pattern", "GET", "optional multiple_token")));

  private static CommandDocs command(String name, Argument... arguments) {
    return new CommandDocs(name, List.of(arguments), "", "", "");
  }

  private static Argument value(String name) {
    return argument(name, "string", null, "");
  }

  private static Argument flag(String token) {
    return argument(token, "pure-token", token, "");
  }

  private static Argument argument(
      String name, String type, String token, String flags, Argument... parts) {
    return new Argument(
        name,
        type,
        token,
        flags.contains("optional"),
        flags.contains("multiple"),
        flags.contains("multiple_token"),
        List.of(parts));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          'set'; ' key value [NX|XX] [EX seconds]'
          'SET '; 'key value [NX|XX] [EX seconds]'
          'set "a b" '; 'value [NX|XX] [EX seconds]'
          'set nx ex '; '[NX|XX] [EX seconds]'
          'set k v ex '; 'seconds [NX|XX]'
          'set k v ex 5 xx '; ''
          'set k v bogus '; ''
          'set "open'; ''
          'hset k f '; 'value [field value [field value ...]]'
          'sort k get a '; '[GET p [GET p ...]]'
          'config get '; 'parameter [parameter ...]'
          'config '; ''
          'nosuch '; ''
          ''; ''
          """)
  void showsWhatMayFollow(String line, String hint) {
    assertThat(ArgumentHints.after(line, COMMANDS)).isEqualTo(hint);
  }
}
