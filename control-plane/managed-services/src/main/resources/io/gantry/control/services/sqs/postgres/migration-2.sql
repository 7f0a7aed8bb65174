-- A release can use the store if it knows min_version.
CREATE TABLE schema_version (version int NOT NULL, min_version int NOT NULL);
INSERT INTO schema_version VALUES (2, 1);

-- Stores messages from ElasticMQ as send does, and gives each FIFO message its position in its group.
-- The receipts of a dead letter name it by another id than its own.
CREATE FUNCTION import_messages(q uuid, ids uuid[], groups text[], keys text[], delays int[], attributes bytea[],
    bodies bytea[], sent bigint[], receives int[], sources text[], receipt_ids uuid[], positions bigint[])
RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    -- The sequence numbers stay negative, and are above those that send gives to imported messages.
    base CONSTANT bigint := -8000000000000000000;
    stored record;
    m messages;
BEGIN
    PERFORM delete_imported(q, groups[1] IS NOT NULL, ARRAY(
        SELECT each.id FROM unnest(ids, receipt_ids) each (id, receipt_id)
        WHERE (SELECT sent_at IS NULL FROM deduplication WHERE key = 'imported ' || q || each.receipt_id)));
    FOR stored IN SELECT sequence_number, ordinality::int AS i
        FROM send(q, ids, groups, keys, delays, attributes, bodies, sent, receives, sources) WITH ORDINALITY LOOP
        -- A duplicate that was sent to the store takes the position of its original.
        SELECT * INTO m FROM messages WHERE seq = stored.sequence_number AND (
            fifo_group = q || groups[stored.i] AND (id = ids[stored.i] OR seq > 0) AND first_received_at IS NULL) IS TRUE;
        CONTINUE WHEN NOT FOUND;
        PERFORM remove(q, true, ARRAY[m.seq]);
        m.seq := base + positions[stored.i];
        WHILE EXISTS (SELECT FROM messages WHERE seq = m.seq) LOOP
            m.seq := m.seq + 1;
        END LOOP;
        PERFORM put(m);
        PERFORM add_to_totals(q, 1, m.size);
        UPDATE deduplication SET seq = m.seq WHERE key = 'imported ' || q || ids[stored.i];
    END LOOP;
END $$;
