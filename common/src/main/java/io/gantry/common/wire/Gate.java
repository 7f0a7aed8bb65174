package io.gantry.common.wire;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;

/** Stands between a request that is understood and the operation that it asks for. */
@FunctionalInterface
public interface Gate {

    /** Lets everybody through. */
    Gate OPEN = _ -> Passage.FREE;

    /** Decides on a request. Called where operations run, and may take its time like them. */
    Passage admit(Visit visit);

    /** This gate, and behind it another for those that it lets through as they came. */
    default Gate then(Gate next) {
        return visit -> {
            Passage first = admit(visit);
            return first.equals(Passage.FREE) ? next.admit(visit) : first;
        };
    }

    /**
     * A request on its way in.
     *
     * @param api the service that is asked
     * @param operation as the SDK spells it
     * @param request as the client sent it; not checked against its model yet
     */
    record Visit(Caller caller, Api api, String operation, SdkPojo request) {}

    /**
     * How a request gets on.
     *
     * @param refusal what becomes of it instead of being carried out; null for nothing else
     * @param unanswered whether the connection is closed in place of any answer
     * @param headers added to the answer
     */
    record Passage(@Nullable RuntimeException refusal, boolean unanswered, Map<String, String> headers) {
        /** As if there were no gate. */
        public static final Passage FREE = new Passage(null, false, Map.of());

        public Passage {
            headers = Map.copyOf(headers);
        }

        /** A request that fails like any other. */
        public static Passage refused(RuntimeException refusal) {
            return new Passage(refusal, false, Map.of());
        }
    }
}
