package io.fastdp.diagnostics.bundle;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fastdp.controller.config.Secret;
import java.net.URLEncoder;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Redacts passwords, tokens and keys from the text of a support bundle: anything that matches a known secret format,
 * and every occurrence of a value that was seen in a secret setting. Runs in linear time for any input. Not
 * thread-safe.
 */
final class SecretRedactor {
    /** {@code WEAVE_PASSWORD=}, {@code "token": }, {@code --password }; the value follows the match. */
    private static final Pattern NAMED = Pattern.compile(
            "(?=[pstca])(?<name>(?:password|passwd|passphrase|secret|token|credential|api[-_]?key|client-key|private[-_]?key"
                    + "|client-certificate|certificate-authority|certificate-data)[\\w-]{0,64})"
                    + "(?:[\"']?[ \\t]*[=:][ \\t]*|(?<=-(?:password|token))[ \\t]+)(?=\\S)",
            Pattern.CASE_INSENSITIVE);

    /** Names of settings that hold the location of a secret, not the secret itself. */
    private static final Pattern LOCATION_NAME = Pattern.compile("(?i).*(?:file|path|dir|name)");

    private static final Pattern PEM =
            Pattern.compile("()-----BEGIN [^-\\n]{1,40}-----.*?(?:-----END [^-\\n]{1,40}-----|\\z)", Pattern.DOTALL);
    /** A run of base64 characters, which may contain a line of a certificate or key. */
    private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/]{32,}={0,2}");

    /** Certificates and keys, plain or in base64, tokens, passwords in URLs, and the kernel's keys for IPsec. */
    private static final List<Pattern> SECRET_FORMATS = List.of(
            PEM,
            Pattern.compile("()LS0tLS1[A-Za-z0-9+/=\\s]*"),
            Pattern.compile("()eyJ[\\w-]{8,}\\.[\\w.-]+"),
            Pattern.compile("((?:Bearer|Basic) )[\\w.~+/=-]{4,}"),
            Pattern.compile("(://[^\\s/:@]{0,64}:)[^\\s/@]+(?=@)"),
            Pattern.compile("(?m)(^\\s*(?:enc|auth|aead|auth-trunc|comp) .{1,80}?)0x[0-9a-fA-F]+"));

    /** Shorter secrets are redacted only as whole words; otherwise the password "a" would redact every letter a. */
    private static final int MIN_SUBSTRING_LENGTH = 6;

    /** Sorted longest first, because one secret may contain another. */
    private final Set<String> known =
            new TreeSet<>(Comparator.comparingInt(String::length).reversed().thenComparing(Comparator.naturalOrder()));

    /** Single lines of certificates and keys, which may appear separately in logs. */
    private final Set<String> lines = new HashSet<>();

    /** Adds a secret, with its escaped and encoded forms. */
    void addSecret(String value) {
        if (value.isBlank() || value.equals(Secret.REDACTED)) {
            return;
        }
        known.add(value);
        known.add(value.strip());
        known.add(URLEncoder.encode(value, UTF_8));
        known.add(value.replace("\\", "\\\\").replace("\"", "\\\""));
        known.add(value.replace("\\\"", "\"").replace("\\\\", "\\"));
        if (value.length() >= MIN_SUBSTRING_LENGTH) {
            known.add(Base64.getEncoder().withoutPadding().encodeToString(value.getBytes(UTF_8)));
        }
    }

    /** Adds the secrets that occur in settings. */
    void learn(String settings) {
        learnLines(settings);
        Matcher named = NAMED.matcher(settings);
        while (named.find()) {
            int from = named.end();
            String value = settings.substring(from, wordEnd(settings, from));
            if (!isHarmless(named.group("name"), value)) {
                addSecret(unquoted(value));
                learnLines(decoded(unquoted(value)));
                addSecret(unquoted(
                        settings.substring(from, lineEnd(settings, from)).strip()));
            }
        }
    }

    private void learnLines(String text) {
        PEM.matcher(text)
                .results()
                .flatMap(pem -> pem.group().lines())
                .map(String::strip)
                .forEach(line -> {
                    if (BASE64.matcher(line).matches()) {
                        lines.add(line);
                    } else if (!line.startsWith("-")) {
                        addSecret(line);
                    }
                });
    }

    /** Decodes base64; returns an empty string for anything else. */
    private static String decoded(String value) {
        try {
            return new String(Base64.getDecoder().decode(value), UTF_8);
        } catch (IllegalArgumentException e) {
            return "";
        }
    }

    private static String unquoted(String value) {
        return value.replaceFirst("^[\"']", "").replaceFirst("[\"']$", "");
    }

    /** Whether a value is not a secret: a file name, or a token of the IPAM ring. */
    private static boolean isHarmless(String name, String value) {
        return LOCATION_NAME.matcher(name).matches()
                || (name.toLowerCase(Locale.ROOT).startsWith("token")
                        && value.matches("\\d{1,10}|\"\\d{1,3}(\\.\\d{1,3}){3}\""));
    }

    /** Where a value ends: at its closing quote, or at what separates words. */
    private static int wordEnd(String text, int from) {
        char quote = text.charAt(from);
        boolean quoted = quote == '"' || quote == '\'';
        int at = quoted ? from + 1 : from;
        while (at < text.length()) {
            char c = text.charAt(at);
            if (quoted ? c == quote : Character.isWhitespace(c) || ",;}]\"'".indexOf(c) >= 0) {
                return quoted ? at + 1 : at;
            }
            at += c == '\\' ? 2 : 1;
        }
        return text.length();
    }

    private static int lineEnd(String text, int from) {
        int end = text.indexOf('\n', from);
        return end < 0 ? text.length() : end;
    }

    /**
     * Returns the text with all secrets redacted.
     *
     * @param config whether a secret's value extends to the end of its line
     */
    String redact(String text, boolean config) {
        String clean = text;
        for (Pattern format : SECRET_FORMATS) {
            clean = format.matcher(clean).replaceAll("$1" + Secret.REDACTED);
        }
        clean = BASE64.matcher(clean)
                .replaceAll(
                        found -> lines.stream().anyMatch(found.group()::contains) ? Secret.REDACTED : found.group());
        for (String secret : known) {
            clean = secret.length() >= MIN_SUBSTRING_LENGTH
                    ? clean.replace(secret, Secret.REDACTED)
                    : Pattern.compile("(?<![\\w<])" + Pattern.quote(secret) + "(?![\\w>])")
                            .matcher(clean)
                            .replaceAll(Secret.REDACTED);
        }
        return redactNamedValues(clean, config);
    }

    private static String redactNamedValues(String text, boolean config) {
        StringBuilder clean = new StringBuilder(text.length());
        Matcher named = NAMED.matcher(text);
        int copied = 0;
        while (named.find()) {
            int from = named.end();
            int end = wordEnd(text, from);
            if (from >= copied && !isHarmless(named.group("name"), text.substring(from, end))) {
                clean.append(text, copied, from).append(Secret.REDACTED);
                copied = config ? lineEnd(text, from) : end;
            }
        }
        return clean.append(text, copied, text.length()).toString();
    }
}
