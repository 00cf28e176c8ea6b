package com.example.carts;

import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.data.redis.core.BoundHashOperations;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.stereotype.Service;

/** Cached prices in cents. A hash stands in for the shop's database. */
@Service
public class Prices {
  private final BoundHashOperations<String, String, String> catalog;

  Prices(StringRedisTemplate redis) {
    catalog = redis.boundHashOps("catalog");
  }

  /** Null for an unknown item. */
  @Cacheable(cacheNames = "prices", unless = "#result == null")
  public Long of(String item) {
    String cents = catalog.get(item);
    return cents == null ? null : Long.valueOf(cents);
  }

  @CachePut(cacheNames = "prices", key = "#item")
  public Long change(String item, long cents) {
    catalog.put(item, Long.toString(cents));
    return cents;
  }
}
