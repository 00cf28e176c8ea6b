package com.example.carts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vigil.embed.VigilGroup;
import io.vigil.spring.EmbeddedVigil;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.data.redis.core.StringRedisTemplate;

@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT)
@EmbeddedVigil(group = true, directives = "vigil-group-near-cache prices::")
class ShopTest {
  private final HttpClient browser =
      HttpClient.newBuilder().cookieHandler(new CookieManager()).build();

  @Autowired VigilGroup vigil;
  @Autowired StringRedisTemplate redis;

  @Value("http://127.0.0.1:${local.server.port}")
  URI shop;

  private String call(String method, String path) throws Exception {
    var request =
        HttpRequest.newBuilder(shop.resolve(path))
            .method(method, HttpRequest.BodyPublishers.noBody());
    return browser.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
  }

  @Test
  void aPriceComesFromTheCacheUntilItIsChanged() throws Exception {
    call("PUT", "/prices/tea?cents=350");
    redis.delete("catalog");
    await()
        .until(
            () -> {
              assertThat(call("GET", "/prices/tea")).isEqualTo("350");
              return vigil.proxy().nearCache().statistics().hits() > 0;
            });
    call("PUT", "/prices/tea?cents=390");
    assertThat(call("GET", "/prices/tea")).isEqualTo("390");
  }

  @Test
  void aSessionSurvivesAFailover() throws Exception {
    call("POST", "/cart/tea");
    vigil.primary().kill();
    assertThat(call("POST", "/cart/milk")).contains("tea", "milk");
    assertThat(redis.keys("spring:session:*")).hasSize(1);
  }
}
