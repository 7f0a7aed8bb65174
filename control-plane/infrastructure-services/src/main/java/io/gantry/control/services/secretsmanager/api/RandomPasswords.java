package io.gantry.control.services.secretsmanager.api;

import static io.gantry.control.services.secretsmanager.api.Secrets.INVALID;

import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.ServiceApi;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.secretsmanager.model.GetRandomPasswordRequest;
import software.amazon.awssdk.services.secretsmanager.model.GetRandomPasswordResponse;

/** Serves GetRandomPassword. */
public final class RandomPasswords {
    private static final long DEFAULT_LENGTH = 32;
    private static final String LOWERCASE = "abcdefghijklmnopqrstuvwxyz";
    private static final String UPPERCASE = "ABCDEFGHIJKLMNOPQRSTUVWXYZ";
    private static final String DIGITS = "0123456789";
    private static final String PUNCTUATION = "!\"#$%&'()*+,-./:;<=>?@[\\]^_`{|}~";

    private RandomPasswords() {}

    public static void declare(ServiceApi service) {
        service.read(
                        GetRandomPasswordRequest.class,
                        (context, request) -> GetRandomPasswordResponse.builder()
                                .randomPassword(generate(request, context.node().random()))
                                .build())
                .level(Operation.Level.RESTRICTED_READ);
    }

    static String alphanumeric(RandomGenerator random, int length) {
        return Stream.generate(() -> pick(LOWERCASE + UPPERCASE + DIGITS, random))
                .limit(length)
                .collect(Collectors.joining());
    }

    private static String generate(GetRandomPasswordRequest request, RandomGenerator random) {
        long length = Objects.requireNonNullElse(request.passwordLength(), DEFAULT_LENGTH);
        String excluded = Objects.requireNonNullElse(request.excludeCharacters(), "");
        List<String> types = Stream.of(
                        unless(request.excludeLowercase(), LOWERCASE),
                        unless(request.excludeUppercase(), UPPERCASE),
                        unless(request.excludeNumbers(), DIGITS),
                        unless(request.excludePunctuation(), PUNCTUATION))
                .map(type -> without(type, excluded))
                .filter(type -> !type.isEmpty())
                .toList();
        String space = Boolean.TRUE.equals(request.includeSpace()) ? without(" ", excluded) : "";
        String all = String.join("", types) + space;
        if (all.isEmpty()) {
            throw INVALID.apply("All characters are excluded.");
        }
        var password = new ArrayList<String>();
        if (!Boolean.FALSE.equals(request.requireEachIncludedType())) {
            types.forEach(type -> password.add(pick(type, random)));
        }
        if (password.size() > length) {
            throw INVALID.apply("PasswordLength is too short for one character of each included type.");
        }
        while (password.size() < length) {
            password.add(pick(all, random));
        }
        Collections.shuffle(password, random);
        return String.join("", password);
    }

    private static String unless(@Nullable Boolean excluded, String characters) {
        return Boolean.TRUE.equals(excluded) ? "" : characters;
    }

    private static String without(String characters, String excluded) {
        return characters
                .chars()
                .filter(c -> excluded.indexOf(c) < 0)
                .mapToObj(Character::toString)
                .collect(Collectors.joining());
    }

    private static String pick(String characters, RandomGenerator random) {
        return String.valueOf(characters.charAt(random.nextInt(characters.length())));
    }
}
