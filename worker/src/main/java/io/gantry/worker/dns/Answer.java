package io.gantry.worker.dns;

import java.util.List;
import java.util.stream.Stream;
import org.xbill.DNS.Record;

/**
 * The content of a response.
 *
 * @param truncated whether another server has left records out
 */
record Answer(int rcode, boolean authoritative, List<Record> records, List<Record> authority, boolean truncated) {
    Answer(int rcode, boolean authoritative, List<Record> records, List<Record> authority) {
        this(rcode, authoritative, records, authority, false);
    }

    static Answer error(int rcode) {
        return new Answer(rcode, false, List.of(), List.of());
    }

    /** This answer, for the target of a CNAME record, preceded by that record. */
    Answer after(Record cname) {
        return new Answer(
                rcode, true, Stream.concat(Stream.of(cname), records.stream()).toList(), authority, truncated);
    }

    int size() {
        return records.size() + authority.size();
    }

    /** Its first records. Leaving out the authority of a positive answer is no truncation (RFC 2181, section 9). */
    Answer first(int count, int questionType) {
        int answers = Math.min(count, records.size());
        boolean complete =
                answers == records.size() && records.stream().anyMatch(each -> each.getType() == questionType);
        return new Answer(
                rcode,
                authoritative,
                records.subList(0, answers),
                complete ? List.of() : authority.subList(0, count - answers),
                truncated || !complete);
    }
}
