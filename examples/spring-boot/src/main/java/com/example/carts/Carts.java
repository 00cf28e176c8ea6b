package com.example.carts;

import java.time.Duration;
import java.util.Set;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.stereotype.Service;

/** Shopping carts that expire a day after their last change. */
@Service
public class Carts {
  private final StringRedisTemplate redis;

  Carts(StringRedisTemplate redis) {
    this.redis = redis;
  }

  public void add(String cart, String item) {
    redis.opsForSet().add("cart:" + cart, item);
    redis.expire("cart:" + cart, Duration.ofDays(1));
  }

  public Set<String> items(String cart) {
    return redis.opsForSet().members("cart:" + cart);
  }
}
