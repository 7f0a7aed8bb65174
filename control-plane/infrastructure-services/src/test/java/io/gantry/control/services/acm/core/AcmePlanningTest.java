package io.gantry.control.services.acm.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.acm.model.CertificateDetail;

class AcmePlanningTest {
    private static final long MINUTE = 60_000;
    private static final long DAY = 1_440 * MINUTE;
    private static final String FIRST = "192.0.2.1";
    private static final String SECOND = "192.0.2.2";

    private final RenewalSchedule schedule = new RenewalSchedule(0, 63 * DAY);
    private final Map<String, List<String>> records = new HashMap<>();
    private final Map<String, String> bodies = new HashMap<>();

    private static AcmeOrder begun(String... names) {
        return AcmeOrder.requested(List.of(names), 1).begun("id", 1);
    }

    private ValidationPlanner.Plan plan(AcmeOrder order) {
        var observed = new ValidationPlanner.Observations() {
            @Override
            public List<String> texts(String name) {
                return records.getOrDefault(name, List.of());
            }

            @Override
            public List<String> addresses(String name) {
                return records.getOrDefault(name, List.of());
            }

            @Override
            public String fetch(String address, String token) {
                assertThat(address).isIn(FIRST, SECOND);
                return bodies.get(address);
            }
        };
        return new ValidationPlanner(observed, new TreeSet<>(List.of(FIRST, SECOND))).plan(order);
    }

    @Test
    void eachNameGetsTheMethodThatWorks() {
        records.put("_acme-challenge.a.test.", List.of("other", "id"));
        records.put("b.test", List.of(FIRST, SECOND));
        bodies.put(SECOND, "id.probe");
        assertThat(plan(begun("a.test", "*.a.test", "b.test")))
                .isEqualTo(new ValidationPlanner.Plan(List.of("a.test", "*.a.test"), null));
        assertThat(plan(begun("*.b.test")).problem()).contains("_acme-challenge.b.test");
    }

    @Test
    void httpIsPreferredAfterAFailure() {
        records.put("_acme-challenge.a.test.", List.of("id"));
        records.put("a.test", List.of(FIRST));
        bodies.put(FIRST, "id.probe");
        assertThat(plan(begun("a.test")).dnsNames()).containsExactly("a.test");
        assertThat(plan(begun("a.test").failed("no", 2).begun("id", 2)))
                .isEqualTo(new ValidationPlanner.Plan(List.of(), null));
    }

    @Test
    void aProblemNamesItsRemedy() {
        assertThat(plan(begun("a.test")).problem())
                .contains("a.test has no A or AAAA record; point it to 192.0.2.1, 192.0.2.2");
        records.put("a.test", List.of(FIRST, "198.51.100.1"));
        assertThat(plan(begun("a.test")).problem()).contains("points to 198.51.100.1");
        records.put("a.test", List.of(FIRST, SECOND));
        assertThat(plan(begun("a.test")).problem()).contains("cannot be reached");
        bodies.putAll(Map.of(FIRST, "id.probe", SECOND, "Welcome to nginx"));
        assertThat(plan(begun("a.test")).problem())
                .contains("Port 80 of 192.0.2.2")
                .doesNotContain("nginx");
    }

    @Test
    void anOrderSurvivesProblemsForHalfAnHour() {
        AcmeOrder ordered = begun("a.test").checked(List.of(), 0).ordered("url");
        assertThat(ordered.rejected("no", 30 * MINUTE, 29 * MINUTE).attempt()).isEqualTo(ordered.attempt());
        assertThat(ordered.stalled("no", 30 * MINUTE, 29 * MINUTE).failures()).isZero();
        assertThat(ordered.rejected("no", 32 * MINUTE, 31 * MINUTE).attempt()).isNull();
        assertThat(ordered.stalled("no", 32 * MINUTE, 31 * MINUTE).attempt()).isNull();
        assertThat(begun("a.test").stalled("no\u001b[2J", 2 * DAY, DAY))
                .extracting(AcmeOrder::failures, AcmeOrder::reason)
                .containsExactly(0, "no [2J");
    }

    @Test
    void aRequestedRenewalDoesNotShortenTheBackoff() {
        assertThat(begun("a.test").failed("no", DAY).renewalRequested(5).dueAtMillis())
                .isEqualTo(DAY);
    }

    @Test
    void aRenewalIsDueAtTwoThirdsOrInTheSuggestedWindow() {
        assertThat(schedule.renewAtMillis()).isEqualTo(42 * DAY);
        assertThat(schedule.renewAtMillis(10 * DAY, 12 * DAY)).isBetween(10 * DAY, 12 * DAY);
        assertThat(schedule.renewAtMillis(-2 * DAY, -DAY)).isEqualTo(60 * MINUTE);
        assertThat(schedule.renewAtMillis(70 * DAY, 71 * DAY)).isBetween(50 * DAY, 60 * DAY);
    }

    @Test
    void backdatingDoesNotCountAsLifetime() {
        var detail = CertificateDetail.builder()
                .notBefore(Instant.EPOCH)
                .issuedAt(Instant.ofEpochMilli(60 * MINUTE))
                .notAfter(Instant.ofEpochMilli(63 * MINUTE));
        assertThat(RenewalSchedule.of(new StoredCertificate(detail.build(), "pem", "", "1", null))
                        .renewAtMillis())
                .isEqualTo(62 * MINUTE);
    }

    @Test
    void theBackoffGrowsButFitsAShortLifetime() {
        assertThat(IntStream.of(0, 1, 2, 3, 4, 5, 1_000)
                        .mapToLong(failures -> schedule.backoffMillis(failures) / MINUTE))
                .containsExactly(1L, 4L, 16L, 64L, 256L, 360L, 360L);
        assertThat(new RenewalSchedule(0, 3 * MINUTE).backoffMillis(4)).isEqualTo(9_000);
    }
}
