package io.gantry.worker.dns;

import java.util.List;
import java.util.stream.Stream;
import org.xbill.DNS.Record;

/** The content of a response. */
record Answer(int rcode, boolean authoritative, List<Record> records, List<Record> authority) {
    static Answer error(int rcode) {
        return new Answer(rcode, false, List.of(), List.of());
    }

    /** This answer, for the target of a CNAME record, preceded by that record. */
    Answer after(Record cname) {
        return new Answer(
                rcode, true, Stream.concat(Stream.of(cname), records.stream()).toList(), authority);
    }
}
