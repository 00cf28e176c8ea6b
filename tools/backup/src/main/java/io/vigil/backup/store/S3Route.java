package io.vigil.backup.store;

import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * One way to address a bucket.
 *
 * @param endpoint empty for Amazon S3
 * @param pathStyle false if the bucket's name goes in front of the endpoint's host name
 */
record S3Route(Optional<URI> endpoint, boolean pathStyle) {
  static final String STYLE = "AWS_S3_ADDRESSING_STYLE";

  private static final Pattern HOST_LABEL = Pattern.compile("[a-z0-9][a-z0-9-]{1,61}[a-z0-9]");
  private static final Pattern IP_ADDRESS = Pattern.compile("[\\d.]+|\\[.*");

  /** The routes that the style allows, in the order in which to try them. */
  static List<S3Route> candidates(String style, Optional<URI> endpoint, String bucket)
      throws IOException {
    S3Route path = new S3Route(endpoint, true);
    List<S3Route> virtual = virtual(endpoint, bucket);
    return switch (style) {
      case "path" -> List.of(path);
      case "virtual" -> {
        if (virtual.isEmpty()) {
          throw new IOException(
              STYLE
                  + "=virtual needs an endpoint with a host name, and a bucket name of 3 to 63"
                  + " lowercase letters, digits and hyphens");
        }
        yield virtual;
      }
      case "auto" -> {
        if (endpoint.isEmpty()) {
          yield List.of(new S3Route(endpoint, false)); // The SDK knows Amazon's rules.
        }
        List<S3Route> all = new ArrayList<>(virtual);
        all.addFirst(path);
        yield all;
      }
      default -> throw new IOException(STYLE + " must be auto, path or virtual");
    };
  }

  /** Empty where the SDK would silently fall back to the path. */
  private static List<S3Route> virtual(Optional<URI> endpoint, String bucket) {
    String host = endpoint.map(URI::getHost).orElse("");
    if (!HOST_LABEL.matcher(bucket).matches() || IP_ADDRESS.matcher(host).matches()) {
      return List.of();
    }
    S3Route prefixed = new S3Route(endpoint, false);
    if (!host.startsWith(bucket + ".")) {
      return List.of(prefixed);
    }
    // Providers' consoles show the bucket's own URL, which has its name already.
    URI service = URI.create(endpoint.get().toString().replaceFirst("//" + bucket + "\\.", "//"));
    return service.getHost() == null
        ? List.of(prefixed)
        : List.of(new S3Route(Optional.of(service), false), prefixed);
  }
}
