package io.vigil.backup.store;

import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;

/**
 * Finds an error document inside a 200 reply. The SDK takes it for a stored object after a PUT, and
 * for the object's content after a GET.
 */
final class HiddenErrors implements ExecutionInterceptor {
  private static final int START_BYTES = 512;
  private static final Pattern ERROR =
      Pattern.compile("(?s)\\s*(?:<\\?xml[^>]*>\\s*)?<Error[ >](?:.*?<Code>([^<]*))?");

  @Override
  public Optional<InputStream> modifyHttpResponseContent(
      Context.ModifyHttpResponse context, ExecutionAttributes attributes) {
    if (!context.httpResponse().isSuccessful()) {
      return context.responseBody();
    }
    return context.responseBody().map(HiddenErrors::checked);
  }

  private static InputStream checked(InputStream body) {
    PushbackInputStream whole = new PushbackInputStream(body, START_BYTES);
    try {
      byte[] start = whole.readNBytes(START_BYTES);
      Matcher error = ERROR.matcher(new String(start, StandardCharsets.UTF_8));
      if (error.lookingAt()) {
        whole.close();
        throw RetryableException.create("HTTP 200 with the error " + error.group(1));
      }
      whole.unread(start);
      return whole;
    } catch (IOException e) {
      throw RetryableException.create("the download broke off", e);
    }
  }
}
