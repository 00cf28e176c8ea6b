package io.vigil.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigPathTest {
  @ParameterizedTest
  @CsvSource({
    "a.conf, /srv, /srv/a.conf",
    "../.././a.conf, /srv, /a.conf",
    "a/b/c, /, /a/b/c",
    "//etc/x/a.conf, /srv, /etc/x/a.conf",
    "C:\\a.conf, /srv, /srv/C:\\a.conf",
    "conf\\a.conf, C:/srv, C:/srv/conf/a.conf",
    "D:\\x\\..\\..\\a.conf, C:/srv, D:/a.conf",
    "\\\\host\\share\\a.conf, C:/srv, //host/share/a.conf"
  })
  void resolvesInTheSyntaxOfThePlatform(String path, String workingDirectory, String expected) {
    assertThat(ConfigPath.absolute(path, workingDirectory)).isEqualTo(expected);
  }
}
