package com.example.shop;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Date;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.stereotype.Component;

/** Signs the tokens that identify the shop and its users to Likewise. */
@Component
class Tokens {
    private final Clock clock = Clock.systemUTC();
    private final MACSigner signer;

    Tokens(@Value("${likewise.secret-file}") String file) throws IOException, JOSEException {
        signer = new MACSigner(Files.readString(Path.of(file)).stripTrailing());
    }

    String sign(String user, String scope) {
        JWTClaimsSet claims = new JWTClaimsSet.Builder()
                .subject(user)
                .claim("scope", scope)
                .expirationTime(Date.from(clock.instant().plus(Duration.ofMinutes(15))))
                .build();
        SignedJWT token = new SignedJWT(new JWSHeader(JWSAlgorithm.HS256), claims);
        try {
            token.sign(signer);
        } catch (JOSEException e) {
            throw new IllegalStateException(e);
        }
        return token.serialize();
    }
}
