package io.gantry.common.http;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;

/** Reads PEM files, whatever their line endings, byte order mark, indentation and comments. */
public final class Pem {
    private static final int MAX_BYTES = 4 << 20;
    private static final String BEGIN = "-----BEGIN CERTIFICATE-----";
    private static final String END = "-----END CERTIFICATE-----";

    private Pem() {}

    /** The text of a file, without blank lines and indentation. */
    public static String read(Path file) throws IOException {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(MAX_BYTES + 1);
        } catch (NoSuchFileException missing) {
            throw new IOException(file + " does not exist", missing);
        } catch (AccessDeniedException denied) {
            throw new IOException(file + " cannot be read: permission denied", denied);
        } catch (IOException failed) {
            throw new IOException(file + " cannot be read: " + failed.getMessage(), failed);
        }
        if (bytes.length > MAX_BYTES) {
            throw new IOException(file + " is larger than 4 MiB");
        }
        // PEM is ASCII, so this also removes byte order marks and decodes UTF-16.
        return new String(bytes, StandardCharsets.ISO_8859_1)
                .replaceAll("[\\x00\\x80-\\xff]", "")
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .collect(Collectors.joining("\n", "", "\n"));
    }

    /** The certificates in the text of {@code file}; at least one. Other blocks are skipped. */
    public static List<X509Certificate> certificates(Path file, String text) throws IOException {
        List<X509Certificate> found = new ArrayList<>();
        for (int begin = text.indexOf(BEGIN); begin >= 0; ) {
            int end = text.indexOf(END, begin + BEGIN.length());
            if (end < 0) {
                throw new IOException(file + " is truncated: a certificate has no END line");
            }
            try {
                byte[] der = Base64.getMimeDecoder().decode(text.substring(begin + BEGIN.length(), end));
                found.add((X509Certificate)
                        CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der)));
            } catch (CertificateException | IllegalArgumentException malformed) {
                throw new IOException(file + " holds an invalid certificate", malformed);
            }
            begin = text.indexOf(BEGIN, end);
        }
        if (found.isEmpty()) {
            throw new IOException(file + " holds no PEM certificate (" + BEGIN + ")");
        }
        return found;
    }
}
