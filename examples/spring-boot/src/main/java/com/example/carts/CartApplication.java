package com.example.carts;

import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** Adds its arguments to a cart and prints the cart. */
@SpringBootApplication
public class CartApplication {
  public static void main(String[] arguments) {
    SpringApplication.run(CartApplication.class, arguments).close();
  }

  @Bean
  ApplicationRunner addArguments(Carts carts) {
    return arguments -> {
      arguments.getNonOptionArgs().forEach(item -> carts.add("demo", item));
      System.out.println("Cart: " + carts.items("demo"));
    };
  }
}
