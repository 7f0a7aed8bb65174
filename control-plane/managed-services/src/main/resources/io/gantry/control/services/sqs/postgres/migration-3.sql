-- Names each queue that has had messages, so that a restored control plane finds those that its state lacks.
CREATE TABLE queues (
    queue uuid PRIMARY KEY,
    owner text NOT NULL, -- The account and region.
    name text NOT NULL,
    used_at bigint NOT NULL -- The time of the control plane's log when a node last began to use it.
);

CREATE FUNCTION register_queue(q uuid, its_owner text, its_name text, now bigint) RETURNS void LANGUAGE sql AS $$
    INSERT INTO queues AS known VALUES (q, its_owner, its_name, now)
    ON CONFLICT (queue) DO UPDATE SET used_at = greatest(known.used_at, now)
$$;

-- Gives the oldest messages of a queue to another. They keep their order, times and receipts.
-- Returns whether there were any.
CREATE FUNCTION merge_queue(q uuid, target uuid) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
    m messages;
BEGIN
    FOR m IN SELECT * FROM messages WHERE queue = q ORDER BY enqueued_at, seq LIMIT 100 FOR UPDATE LOOP
        PERFORM remove(q, m.fifo_group IS NOT NULL, ARRAY[m.seq]);
        m.queue := target;
        m.fifo_group := target || substr(m.fifo_group, 37);
        m.attempt := target || substr(m.attempt, 37);
        PERFORM lock_groups(ARRAY[m.fifo_group]);
        PERFORM put(m);
        PERFORM add_to_totals(target, 1, m.size);
    END LOOP;
    RETURN FOUND;
END $$;

UPDATE schema_version SET version = 3;
