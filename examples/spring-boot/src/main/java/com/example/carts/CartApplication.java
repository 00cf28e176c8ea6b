package com.example.carts;

import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** Serves the shop over HTTP. With --count, it runs only the {@link VisitCounter}. */
@SpringBootApplication
public class CartApplication {
  public static void main(String[] arguments) {
    SpringApplication application = new SpringApplication(CartApplication.class);
    if (List.of(arguments).contains("--count")) {
      application.setWebApplicationType(WebApplicationType.NONE);
      application.run(arguments).close();
    } else {
      application.run(arguments);
    }
  }
}
