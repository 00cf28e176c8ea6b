package io.vigil.spring;

import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/** Skips the blank properties of Vigil and the Redis clients, such as {@code ${REDIS_URL:}}. */
final class BlankAsUnset extends AbstractBindHandler {
  BlankAsUnset(BindHandler parent) {
    super(parent);
  }

  @Override
  public <T> Bindable<T> onStart(
      ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
    if (!isBlank(name, context)) {
      return super.onStart(name, target, context);
    }
    onSuccess(name, target, context, ""); // Otherwise it would count as an unknown property.
    return null;
  }

  private static boolean isBlank(ConfigurationPropertyName name, BindContext context) {
    String text = name.toString();
    if (name.isLastElementIndexed()
        || Stream.of("vigil.", "spring.data.redis.", "spring.redis.redisson.")
            .noneMatch(text::startsWith)) {
      return false;
    }
    String value = context.getBinder().bind(name, Bindable.of(String.class)).orElse(null);
    return value != null && (text.endsWith("password") ? value.isEmpty() : value.isBlank());
  }
}
