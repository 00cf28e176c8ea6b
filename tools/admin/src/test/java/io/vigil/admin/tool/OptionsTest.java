package io.vigil.admin.tool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vigil.admin.client.RedisConnection;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OptionsTest {
  private static Options parse(String line, boolean severalValues) {
    String valued = "--keys|--to|" + ConnectionOptions.VALUED;
    return new Options(
        new Options.Syntax(
            ConnectionOptions.FLAGS, valued, "--to", severalValues, word -> "no " + word),
        RedisConnection.rawWords(line.split(" ", -1)));
  }

  @Test
  void aValueFollowsOrIsAttached() {
    Options options = parse("--to a=b --tls --to=c=d -p 1 -p 1 --user --tls --keys \u00ff", false);
    assertThat(options.all("--to")).containsExactly("a=b", "c=d");
    assertThat(options.number("-p", 1, 9, 0)).isOne();
    assertThat(options.text("--user")).isEqualTo("--tls");
    assertThat(options.text("-h")).isNull();
    assertThat(options.bytes("--keys")).containsExactly(0xff);
  }

  @Test
  void severalValuesReachToTheNextOption() {
    assertThat(parse("--to a -b --tls --to=c d", true).all("--to"))
        .containsExactly("a", "-b", "c", "d");
  }

  @Test
  void connectionOptionsApplyInTheirOrder() {
    ConnectionOptions node =
        ConnectionOptions.of(parse("-u rediss://me:pw@a:1 -p 2 --to x", false));
    assertThat(node.address()).hasToString("a:2");
    assertThat(node.user).isEqualTo("me");
    assertThat(node.tls).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "-h a -h b, -h is given twice",
    "--user=a --user b, --user is given twice",
    "-a x --pass y, give either -a or --pass",
    "--pas=secret, no --pas",
    "--tls x, no x",
    "'', 'no '",
    "--tls=yes, --tls takes no value",
    "--tls -p, The option -p needs a value"
  })
  void mistakesAreNamed(String line, String error) {
    assertThatThrownBy(() -> ConnectionOptions.of(parse(line, false)))
        .isInstanceOf(CliExit.class)
        .hasMessage(error);
  }
}
