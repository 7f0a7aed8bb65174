package io.gantry.worker.dns;

import java.io.IOException;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Validates a query and encodes its response. */
final class Responses {
    private static final int MAX_PLAIN_UDP_BYTES = 512;

    /** Fits in one packet on any path. */
    private static final int MAX_EDNS_UDP_BYTES = 1_232;

    private Responses() {}

    /** Empty for a packet that is not a query, so that two servers cannot answer each other. */
    static byte[] to(byte[] packet, boolean tcp, Zones zones, RandomGenerator random) {
        Header header;
        try {
            header = new Header(packet);
        } catch (IOException tooShort) {
            return new byte[0];
        }
        if (header.getFlag(Flags.QR)) {
            return new byte[0];
        }
        var response = new Message(header.getID());
        response.getHeader().setOpcode(header.getOpcode());
        setFlag(response, Flags.QR, true);
        setFlag(response, Flags.RD, header.getFlag(Flags.RD));
        setFlag(response, Flags.RA, zones.isRecursive());
        Message query = parse(header, packet);
        if (query == null) {
            response.getHeader().setRcode(header.getOpcode() == Opcode.QUERY ? Rcode.FORMERR : Rcode.NOTIMP);
            return response.toWire();
        }
        response.addRecord(query.getQuestion(), Section.QUESTION);
        OPTRecord edns = query.getOPT();

        int udpBytes = Math.clamp(edns == null ? 0 : edns.getPayloadSize(), MAX_PLAIN_UDP_BYTES, MAX_EDNS_UDP_BYTES);
        return encodeWithin(tcp ? Message.MAXLENGTH : udpBytes, response, answer(query, zones, random), edns != null);
    }

    /**
     * Keeps as many records as fit, for clients that do not retry over TCP. The library would drop the whole record
     * set.
     */
    private static byte[] encodeWithin(int maxBytes, Message empty, Answer answer, boolean edns) {
        byte[] whole = encode(empty, answer, edns);
        if (whole.length <= maxBytes) {
            return whole;
        }
        int type = empty.getQuestion().getType();
        int fitting = 0;
        int tooMany = answer.size();
        while (tooMany - fitting > 1) {
            int count = (fitting + tooMany) / 2;
            if (encode(empty, answer.first(count, type), edns).length <= maxBytes) {
                fitting = count;
            } else {
                tooMany = count;
            }
        }
        return encode(empty, answer.first(fitting, type), edns);
    }

    /** Null unless it is a standard query with one question. */
    private static @Nullable Message parse(Header header, byte[] packet) {
        if (header.getOpcode() != Opcode.QUERY
                || header.getCount(Section.QUESTION) != 1
                || header.getCount(Section.ANSWER) != 0
                || header.getCount(Section.AUTHORITY) > 1
                || header.getCount(Section.ADDITIONAL) > 2) {
            return null;
        }
        try {
            Message query = new Message(packet);
            return query.getQuestion() == null ? null : query;
        } catch (IOException | RuntimeException malformed) {
            // The parsers of some record types and options throw unchecked exceptions.
            return null;
        }
    }

    private static Answer answer(Message query, Zones zones, RandomGenerator random) {
        Record question = query.getQuestion();
        int type = question.getType();
        if (query.getOPT() != null && query.getOPT().getVersion() != 0) {
            return Answer.error(Rcode.BADVERS);
        } else if (question.getDClass() != DClass.IN || (!Type.isRR(type) && type != Type.ANY)) {
            return Answer.error(Rcode.REFUSED);
        }
        return zones.answer(question.getName(), type, random);
    }

    private static byte[] encode(Message empty, Answer answer, boolean edns) {
        Message response = empty.clone();
        setFlag(response, Flags.TC, answer.truncated());
        response.getHeader().setRcode(answer.rcode() & 0xf);
        setFlag(response, Flags.AA, answer.authoritative());
        answer.records().forEach(each -> response.addRecord(each, Section.ANSWER));
        answer.authority().forEach(each -> response.addRecord(each, Section.AUTHORITY));
        if (edns) {
            response.addRecord(new OPTRecord(MAX_EDNS_UDP_BYTES, answer.rcode() >> 4, 0), Section.ADDITIONAL);
        }
        return response.toWire();
    }

    private static void setFlag(Message response, int flag, boolean set) {
        if (set) {
            response.getHeader().setFlag(flag);
        }
    }
}
