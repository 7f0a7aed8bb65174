package io.gantry.control.events;

import io.gantry.control.services.ecs.api.EventForm.RenderedEvent;
import io.gantry.control.services.ecs.core.event.EventId;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/** An event as it is kept. */
record Recorded(EventId id, long millis, RenderedEvent told) {

    void writeTo(DataOutputStream out) throws IOException {
        out.writeLong(id.sequence());
        out.writeInt(id.ordinal());
        out.writeLong(millis);
        out.writeUTF(told.detailType());
        out.writeUTF(told.cluster());
        out.writeUTF(told.group());
        out.writeUTF(told.task());
        out.writeUTF(told.lastStatus());
        out.writeInt(told.json().length);
        out.write(told.json());
    }

    static Recorded readFrom(DataInputStream in) throws IOException {
        var id = new EventId(in.readLong(), in.readInt());
        long millis = in.readLong();
        String type = in.readUTF();
        String cluster = in.readUTF();
        String group = in.readUTF();
        String task = in.readUTF();
        String status = in.readUTF();
        byte[] json = in.readNBytes(in.readInt());
        return new Recorded(id, millis, new RenderedEvent(type, cluster, group, task, status, json));
    }
}
