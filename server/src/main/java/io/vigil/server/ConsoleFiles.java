package io.vigil.server;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The web console's static files, which are resources of this jar. */
final class ConsoleFiles {
  /** Trusted Types make the browser reject any string that would be parsed as markup. */
  static final String CONTENT_SECURITY_POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self';"
          + " base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
          + " require-trusted-types-for 'script'";

  private static final Pattern PATH =
      Pattern.compile("/(console/(?:uplot/)?\\w[\\w.]*\\.(js|css|svg))");
  private static final Map<String, String> TYPES =
      Map.of("js", "text/javascript", "css", "text/css", "svg", "image/svg+xml");

  record Content(String type, String text) {}

  private ConsoleFiles() {}

  /** The file at a request path, or null. */
  static Content find(String path) throws IOException {
    if (path.equals("/")) {
      return read("console/index.html", "text/html");
    }
    Matcher file = PATH.matcher(path);
    return file.matches() ? read(file.group(1), TYPES.get(file.group(2))) : null;
  }

  private static Content read(String resource, String type) throws IOException {
    try (InputStream in = ConsoleFiles.class.getResourceAsStream(resource)) {
      return in == null
          ? null
          : new Content(
              type + "; charset=utf-8", new String(in.readAllBytes(), StandardCharsets.UTF_8));
    }
  }
}
