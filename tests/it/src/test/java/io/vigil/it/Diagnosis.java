package io.vigil.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.admin.client.Address;
import io.vigil.admin.discovery.Access;
import io.vigil.admin.doctor.Doctor;
import io.vigil.admin.doctor.Report;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs the doctor in this process. */
public final class Diagnosis {
  public static final Duration PATIENCE = Await.PATIENCE;
  private static final Pattern FINDING = Pattern.compile("(?m)^(WARNING|CRITICAL) [a-z-]+");

  private Diagnosis() {}

  public static Report of(int port, String password) throws IOException {
    Access.Login login =
        new Access.Login(null, password == null ? null : password.getBytes(StandardCharsets.UTF_8));
    return Doctor.examine(
        new Address.Tcp("127.0.0.1", port), new Access(login, login, null, null, null));
  }

  /** Waits until the findings are exactly these, and returns the report. */
  public static String expect(int port, String... findings) {
    return expectWith(null, port, findings);
  }

  public static String expectWith(String password, int port, String... findings) {
    AtomicReference<Report> last = new AtomicReference<>();
    Await.until(
        () -> List.of(findings) + " in\n" + last.get().text(),
        PATIENCE,
        () -> {
          try {
            last.set(of(port, password));
          } catch (IOException | RuntimeException e) {
            throw new AssertionError("the doctor failed", e);
          }
          return FINDING
              .matcher(last.get().text())
              .results()
              .map(each -> each.group())
              .collect(Collectors.toSet())
              .equals(Set.of(findings));
        });
    assertThat(last.get().exitCode())
        .isEqualTo(
            Stream.of(findings)
                .mapToInt(each -> each.startsWith("CRITICAL") ? 2 : 1)
                .max()
                .orElse(0));
    return last.get().text();
  }

  /** Sends a command whose arguments are separated by spaces, and requires OK. */
  public static void ok(int port, String command) throws IOException {
    assertThat(Resp.text(port, command.split(" ", -1))).as(command).isEqualTo("OK");
  }
}
