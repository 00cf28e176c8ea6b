package com.example.carts;

import jakarta.servlet.http.HttpSession;
import java.util.Set;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** The prices, and one cart for each session. */
@RestController
class ShopController {
  private final Prices prices;
  private final Carts carts;

  ShopController(Prices prices, Carts carts) {
    this.prices = prices;
    this.carts = carts;
  }

  @GetMapping("/prices/{item}")
  ResponseEntity<Long> price(@PathVariable String item) {
    return ResponseEntity.ofNullable(prices.of(item));
  }

  @PutMapping("/prices/{item}")
  Long changePrice(@PathVariable String item, @RequestParam long cents) {
    if (cents < 0) {
      throw new ResponseStatusException(HttpStatus.BAD_REQUEST, "cents must not be negative");
    }
    return prices.change(item, cents);
  }

  @GetMapping("/cart")
  Set<String> cart(HttpSession session) {
    return carts.items(session.getId());
  }

  @PostMapping("/cart/{item}")
  Set<String> add(HttpSession session, @PathVariable String item) {
    carts.add(session.getId(), item);
    return cart(session);
  }
}
