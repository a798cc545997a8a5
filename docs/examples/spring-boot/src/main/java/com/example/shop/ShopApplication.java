package com.example.shop;

import dev.likewise.client.Likewise;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.web.SecurityFilterChain;

/** A shop whose customers can like products. */
@SpringBootApplication
public class ShopApplication {
    public static void main(String[] args) {
        SpringApplication.run(ShopApplication.class, args);
    }

    @Bean
    Likewise likewise(@Value("${likewise.seeds}") String[] seeds, Tokens tokens) {
        Likewise.Builder builder = Likewise.builder().token(() -> tokens.sign("shop", "users:act"));
        for (String seed : seeds) {
            builder.seed(seed);
        }
        return builder.build();
    }

    /** HTTP Basic without CSRF tokens keeps the tutorial's curl commands short. Replace it with your own sign-in. */
    @Bean
    SecurityFilterChain security(HttpSecurity http) {
        return http.authorizeHttpRequests(requests -> requests.anyRequest().authenticated())
                .httpBasic(Customizer.withDefaults())
                .csrf(csrf -> csrf.disable())
                .build();
    }
}
