-- The messages of SQS. Each call of the API is one call of a function. Times are milliseconds of this server's clock.
-- This file is version 1 of the schema, and stays as it was released. The files migration-N.sql change it.
CREATE SCHEMA IF NOT EXISTS gantry_sqs;

CREATE FUNCTION now_ms() RETURNS bigint LANGUAGE sql AS $$
    SELECT (extract(epoch FROM clock_timestamp()) * 1000)::bigint
$$;

-- A server that replaces a lost one continues with higher sequence numbers.
CREATE SEQUENCE sequence_numbers;
SELECT setval('sequence_numbers', now_ms() * 1000000);

CREATE TABLE messages (
    seq bigint PRIMARY KEY, -- Negative for a message from ElasticMQ, which precedes all others.
    queue uuid NOT NULL,
    id uuid NOT NULL,
    visible_at bigint NOT NULL,
    enqueued_at bigint NOT NULL,
    sent_at bigint NOT NULL, -- Earlier than enqueued_at for a standard dead letter.
    first_received_at bigint,
    attempted_at bigint,
    receives int NOT NULL,
    earlier_receives int, -- Those of a dead letter in its earlier queues.
    size int NOT NULL,
    head boolean NOT NULL, -- False while an earlier message of its group exists.
    fifo_group text COLLATE "C", -- The queue, followed by the MessageGroupId.
    attempt text COLLATE "C", -- The queue, followed by the ReceiveRequestAttemptId.
    source text, -- The ARN of a dead letter's queue.
    attributes bytea NOT NULL,
    body bytea NOT NULL
) WITH (autovacuum_vacuum_threshold = 2000, autovacuum_vacuum_scale_factor = 0.01, autovacuum_vacuum_cost_delay = 0,
    vacuum_index_cleanup = on, autovacuum_analyze_threshold = 100000,
    toast.autovacuum_vacuum_scale_factor = 0.01, toast.autovacuum_vacuum_cost_delay = 0);

-- The table's size changes faster than its statistics. With +seq, only one index fits each query.
CREATE INDEX ON messages (queue, head, visible_at, (+seq));
CREATE INDEX ON messages (queue, enqueued_at);
CREATE INDEX ON messages (queue, sent_at) WHERE sent_at < enqueued_at;
CREATE INDEX ON messages (fifo_group, (+seq)) WHERE fifo_group IS NOT NULL;
CREATE INDEX ON messages (attempt) WHERE attempt IS NOT NULL;

CREATE TABLE deduplication (
    key text COLLATE "C" PRIMARY KEY,
    id uuid NOT NULL,
    seq bigint NOT NULL,
    sent_at bigint, -- Null if any message with this key is a duplicate.
    expires_at bigint NOT NULL
) WITH (autovacuum_vacuum_cost_delay = 0);
CREATE INDEX ON deduplication (expires_at);

-- A queue's depth is the sum of its rows. Each session has its own row, so that none waits for another's commit.
CREATE TABLE totals (
    queue uuid,
    backend int,
    messages bigint NOT NULL,
    bytes bigint NOT NULL,
    PRIMARY KEY (queue, backend)
) WITH (fillfactor = 20);

-- It also writes when nothing changes. Only a commit that has written waits for the standby, and so proves that
-- the standby has what the call has seen, such as the original of a duplicate.
CREATE FUNCTION add_to_totals(q uuid, number bigint, size bigint) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO totals AS t VALUES (q, pg_backend_pid(), number, size)
    ON CONFLICT (queue, backend) DO UPDATE SET messages = t.messages + number, bytes = t.bytes + size;
END $$;

-- Whatever adds a message to a group, or removes one, holds this lock until it commits.
CREATE FUNCTION lock_groups(groups text[]) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    each_group text;
BEGIN
    FOR each_group IN SELECT DISTINCT g FROM unnest(groups) g WHERE g IS NOT NULL ORDER BY g LOOP
        PERFORM pg_advisory_xact_lock(hashtextextended(each_group, 0));
    END LOOP;
END $$;

CREATE FUNCTION lock_groups_of(seqs bigint[]) RETURNS text[] LANGUAGE plpgsql AS $$
DECLARE
    groups text[] := ARRAY(SELECT DISTINCT fifo_group FROM messages WHERE seq = ANY (seqs));
BEGIN
    PERFORM lock_groups(groups);
    RETURN groups;
END $$;

CREATE FUNCTION first_of(g text, after bigint) RETURNS bigint LANGUAGE plpgsql AS $$
BEGIN
    RETURN (SELECT seq FROM messages WHERE fifo_group = g AND +seq > after ORDER BY +seq LIMIT 1);
END $$;

CREATE FUNCTION first_of(g text) RETURNS bigint LANGUAGE sql AS $$ SELECT first_of(g, -9223372036854775807) $$;

CREATE FUNCTION put(m messages) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    former_head bigint;
BEGIN
    IF m.fifo_group IS NOT NULL THEN former_head := first_of(m.fifo_group); END IF;
    m.head := former_head IS NULL OR former_head > m.seq;
    IF former_head > m.seq THEN UPDATE messages SET head = false WHERE seq = former_head; END IF;
    INSERT INTO messages VALUES (m.*);
END $$;

CREATE FUNCTION remove(q uuid, fifo boolean, seqs bigint[]) RETURNS int LANGUAGE plpgsql AS $$
DECLARE
    groups text[] := '{}';
    each_group text;
    next_head bigint;
    number int;
    bytes bigint;
BEGIN
    IF fifo THEN groups := lock_groups_of(seqs); END IF;
    WITH removed AS (DELETE FROM messages WHERE seq = ANY (seqs) RETURNING size)
    SELECT count(*), coalesce(sum(size), 0) INTO number, bytes FROM removed;
    FOREACH each_group IN ARRAY groups LOOP
        next_head := first_of(each_group);
        UPDATE messages SET head = true WHERE seq = next_head AND head IS NOT TRUE;
    END LOOP;
    PERFORM add_to_totals(q, -number, -bytes);
    RETURN number;
END $$;

-- Gives a message to another queue, where it has not been received.
CREATE FUNCTION transfer(m messages, target uuid) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    IF remove(m.queue, m.fifo_group IS NOT NULL, ARRAY[m.seq]) = 0 THEN RETURN; END IF;
    m.queue := target;
    m.fifo_group := target || substr(m.fifo_group, 37);
    PERFORM lock_groups(ARRAY[m.fifo_group]);
    m.seq := nextval('sequence_numbers');
    m.enqueued_at := now_ms();
    m.visible_at := m.enqueued_at;
    m.sent_at := coalesce(m.sent_at, m.enqueued_at);
    m.receives := 0;
    m.attempt := NULL;
    PERFORM put(m);
    PERFORM add_to_totals(target, 1, m.size);
END $$;

-- Returns the message that has the key: an earlier one within the window, or else the given one.
CREATE FUNCTION deduplicate(k text, m messages, window_ms bigint) RETURNS deduplication LANGUAGE plpgsql AS $$
DECLARE
    holder deduplication;
BEGIN
    INSERT INTO deduplication AS d VALUES (k, m.id, m.seq, m.sent_at, now_ms() + 2 * window_ms)
    ON CONFLICT (key) DO UPDATE SET id = m.id, seq = m.seq, sent_at = m.sent_at, expires_at = excluded.expires_at
    WHERE abs(m.sent_at - d.sent_at) >= window_ms
    RETURNING * INTO holder;
    IF NOT FOUND THEN SELECT * INTO holder FROM deduplication WHERE key = k; END IF;
    RETURN holder;
END $$;

-- Returns the id and sequence number of each message, or of its original. The last three arrays are given only for
-- messages from ElasticMQ, which may be imported again. Their times are those of a node's clock.
CREATE FUNCTION send(q uuid, ids uuid[], groups text[], keys text[], delays int[], attributes bytea[], bodies bytea[],
    sent bigint[] = NULL, receives int[] = NULL, sources text[] = NULL)
RETURNS TABLE (message_id uuid, sequence_number bigint) LANGUAGE plpgsql AS $$
DECLARE
    row_overhead CONSTANT int := 400;
    m messages;
    holder deduplication;
    number int := 0;
    bytes bigint := 0;
BEGIN
    IF groups[1] IS NOT NULL THEN PERFORM lock_groups(ARRAY(SELECT q || g FROM unnest(groups) g)); END IF;
    m.queue := q;
    FOR i IN 1 .. cardinality(ids) LOOP
        m.seq := nextval('sequence_numbers') - CASE WHEN sent IS NULL THEN 0 ELSE 9000000000000000000 END;
        m.id := ids[i];
        m.sent_at := coalesce(sent[i], now_ms());
        m.enqueued_at := m.sent_at;
        m.visible_at := least(m.sent_at, now_ms()) + 1000 * delays[i];
        m.receives := coalesce(receives[i], 0);
        m.fifo_group := q || groups[i];
        m.source := sources[i];
        m.attributes := attributes[i];
        m.body := bodies[i];
        m.size := length(m.attributes) + length(m.body) + row_overhead;
        holder := (NULL, m.id, m.seq, NULL, NULL);
        IF sent IS NOT NULL THEN holder := deduplicate('imported ' || q || m.id, m, 43200000); END IF;
        IF keys[i] IS NOT NULL AND holder.seq = m.seq THEN
            holder := deduplicate(q || keys[i], m, CASE WHEN sent IS NULL THEN 300000 ELSE 240000 END);
        END IF;
        IF holder.seq = m.seq THEN
            PERFORM put(m);
            number := number + 1;
            bytes := bytes + m.size;
        END IF;
        message_id := holder.id;
        sequence_number := holder.seq;
        RETURN NEXT;
    END LOOP;
    PERFORM add_to_totals(q, number, bytes);
END $$;

CREATE FUNCTION delete_imported(q uuid, fifo boolean, ids uuid[]) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    seqs bigint[];
BEGIN
    WITH imported AS (
        INSERT INTO deduplication SELECT DISTINCT 'imported ' || q || id, id, 0, NULL::bigint, (SELECT now_ms()) + 86400000 FROM unnest(ids) id
        ON CONFLICT (key) DO UPDATE SET sent_at = NULL RETURNING seq)
    SELECT array_agg(seq) INTO seqs FROM imported;
    PERFORM remove(q, fifo, seqs);
END $$;

-- Deletes a message that has expired, and moves one that was received too often. Returns whether it did either.
CREATE FUNCTION discard(m messages, sent_since bigint, max_receives int, dead_letters uuid, arn text)
RETURNS boolean LANGUAGE plpgsql AS $$
BEGIN
    IF m.sent_at < sent_since THEN
        PERFORM remove(m.queue, m.fifo_group IS NOT NULL, ARRAY[m.seq]);
    ELSIF m.receives >= max_receives AND dead_letters IS NOT NULL THEN
        m.source := arn;
        m.earlier_receives := coalesce(m.earlier_receives, 0) + m.receives;
        IF m.fifo_group IS NOT NULL THEN m.sent_at := NULL; END IF;
        PERFORM transfer(m, dead_letters);
    ELSE
        RETURN false;
    END IF;
    RETURN true;
END $$;

-- Returns the messages that can be received, below a sequence number. The lock on a group's head covers the group.
CREATE FUNCTION choose(q uuid, max int, below bigint, retention int, max_receives int, dead_letters uuid, arn text)
RETURNS bigint[] LANGUAGE plpgsql AS $$
DECLARE
    max_discards CONSTANT int := 200;
    now CONSTANT bigint := now_ms();
    sent_since CONSTANT bigint := now - 1000::bigint * retention;
    heads CURSOR FOR SELECT * FROM messages WHERE queue = q AND head AND visible_at <= now AND (seq < below) IS TRUE
        ORDER BY visible_at, +seq FOR UPDATE SKIP LOCKED;
    m messages;
    following bigint;
    chosen bigint[] := '{}';
    discards int := 0;
BEGIN
    OPEN heads;
    WHILE cardinality(chosen) < max AND discards < max_discards LOOP
        FETCH heads INTO m;
        EXIT WHEN NOT FOUND;
        IF m.fifo_group IS NOT NULL THEN
            -- A receive takes at most the first ten of a group, so no later one can be in flight.
            CONTINUE WHEN (SELECT bool_or(receives > 0 AND visible_at > now) FROM (
                SELECT receives, visible_at FROM messages WHERE fifo_group = m.fifo_group ORDER BY +seq LIMIT 10) first_ten);
        END IF;
        LOOP
            IF discard(m, sent_since, max_receives, dead_letters, arn) THEN
                discards := discards + 1;
            ELSE
                chosen := chosen || m.seq;
            END IF;
            EXIT WHEN m.fifo_group IS NULL OR cardinality(chosen) = max OR discards = max_discards;
            following := first_of(m.fifo_group, m.seq);
            SELECT * INTO m FROM messages WHERE seq = following;
            EXIT WHEN NOT FOUND OR m.visible_at > now OR m.seq >= below;
        END LOOP;
    END LOOP;
    CLOSE heads;
    RETURN chosen;
END $$;

CREATE FUNCTION receive(q uuid, max int, below bigint, retention int, max_receives int, dead_letters uuid, arn text,
    visibility int, attempt_id text)
RETURNS SETOF messages LANGUAGE plpgsql AS $$
DECLARE
    now bigint := now_ms();
    chosen bigint[];
BEGIN
    IF attempt_id IS NOT NULL THEN
        PERFORM pg_advisory_xact_lock(hashtextextended(q || attempt_id, 1));
        RETURN QUERY UPDATE messages SET visible_at = now + 1000 * visibility
            WHERE attempt = q || attempt_id AND (visible_at > now AND attempted_at > now - 300000) IS TRUE RETURNING *;
        IF FOUND THEN RETURN; END IF;
    END IF;
    chosen := choose(q, max, below, retention, max_receives, dead_letters, arn);
    IF chosen = '{}' THEN RETURN; END IF;
    now := now_ms();
    RETURN QUERY UPDATE messages SET visible_at = now + 1000 * visibility, receives = receives + 1,
        first_received_at = coalesce(first_received_at, now), attempt = q || attempt_id, attempted_at = now
        WHERE seq = ANY (chosen) RETURNING *;
END $$;

-- A receipt has a sequence number, an id and a receive count. This returns the positions of the rejected receipts:
-- those of FIFO messages that were received again.
CREATE FUNCTION delete_received(q uuid, fifo boolean, seqs bigint[], ids uuid[], counts int[])
RETURNS SETOF int LANGUAGE plpgsql AS $$
DECLARE
    latest int;
    accepted bigint[] := '{}';
BEGIN
    IF fifo THEN PERFORM lock_groups_of(seqs); END IF;
    FOR i IN 1 .. cardinality(seqs) LOOP
        IF fifo THEN PERFORM FROM messages WHERE seq = seqs[i] FOR UPDATE; END IF;
        SELECT receives INTO latest FROM messages WHERE seq = seqs[i] AND (queue = q AND id = ids[i]) IS TRUE;
        IF fifo AND latest <> counts[i] THEN
            RETURN NEXT i;
        ELSIF latest IS NOT NULL THEN
            accepted := accepted || seqs[i];
        END IF;
    END LOOP;
    PERFORM remove(q, fifo, accepted);
END $$;

-- Returns the positions of the receipts whose messages were deleted or received again.
CREATE FUNCTION change_visibility(q uuid, seconds int[], seqs bigint[], ids uuid[], counts int[])
RETURNS SETOF int LANGUAGE plpgsql AS $$
DECLARE
    now CONSTANT bigint := now_ms();
    ended_attempt text;
BEGIN
    FOR i IN 1 .. cardinality(seqs) LOOP
        UPDATE messages SET visible_at = now + 1000 * seconds[i]
        WHERE seq = seqs[i] AND (queue = q AND id = ids[i] AND receives = counts[i]) IS TRUE RETURNING attempt INTO ended_attempt;
        IF NOT FOUND THEN RETURN NEXT i; END IF;
        IF ended_attempt IS NOT NULL THEN UPDATE messages SET attempt = NULL WHERE attempt = ended_attempt; END IF;
    END LOOP;
END $$;

-- Sends dead letters as new messages to one destination, or else each to the target of its source.
-- It stops at a message that has no target, and returns that one's source, which is empty if there is none.
CREATE FUNCTION redrive(q uuid, max int, below bigint, retention int, destination uuid, sources text[], targets uuid[],
    OUT moved int, OUT unknown_source text, OUT remaining boolean) LANGUAGE plpgsql AS $$
DECLARE
    each_seq bigint;
    m messages;
    target uuid;
BEGIN
    moved := 0;
    FOREACH each_seq IN ARRAY choose(q, max, below, retention, NULL, NULL, NULL) LOOP
        SELECT * INTO m FROM messages WHERE seq = each_seq;
        CONTINUE WHEN NOT FOUND;
        target := coalesce(destination, targets[array_position(sources, m.source)]);
        IF target IS NULL THEN
            unknown_source := coalesce(m.source, '');
            RETURN;
        END IF;
        m.id := gen_random_uuid();
        m.sent_at := NULL;
        m.source := NULL;
        m.earlier_receives := NULL;
        m.first_received_at := NULL;
        PERFORM transfer(m, target);
        moved := moved + 1;
    END LOOP;
    remaining := (SELECT seq < below FROM messages WHERE queue = q ORDER BY enqueued_at LIMIT 1) IS TRUE;
END $$;

CREATE FUNCTION has_visible(q uuid) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
    now CONSTANT bigint := now_ms();
BEGIN
    PERFORM FROM messages WHERE queue = q AND head AND visible_at <= now ORDER BY visible_at LIMIT 1;
    RETURN FOUND;
END $$;

-- The age counts from the arrival in this queue, and the retained time from the send.
CREATE FUNCTION measure(q uuid, now bigint, OUT visible bigint, OUT in_flight bigint, OUT delayed bigint,
    OUT bytes bigint, OUT age_ms bigint, OUT retained_ms bigint) LANGUAGE plpgsql STABLE AS $$
BEGIN
    SELECT count(*) FILTER (WHERE receives > 0), count(*) FILTER (WHERE receives = 0) INTO in_flight, delayed
    FROM messages WHERE queue = q AND head = ANY ('{true,false}') AND visible_at > now;
    SELECT coalesce(sum(t.messages), 0) - in_flight - delayed, coalesce(sum(t.bytes), 0) INTO visible, bytes
    FROM totals t WHERE queue = q;
    age_ms := greatest(0, now - (SELECT enqueued_at FROM messages WHERE queue = q ORDER BY enqueued_at LIMIT 1));
    retained_ms := greatest(age_ms, now - (
        SELECT sent_at FROM messages WHERE queue = q AND sent_at < enqueued_at ORDER BY sent_at LIMIT 1));
END $$;

-- Deletes some of the messages that are older than a retention period. Returns whether there were any.
CREATE FUNCTION expire(q uuid, retention int) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
    before CONSTANT bigint := now_ms() - 1000::bigint * retention;
    expired CONSTANT bigint[] :=
        ARRAY(SELECT seq FROM messages WHERE queue = q AND enqueued_at < before ORDER BY enqueued_at LIMIT 250) ||
        ARRAY(SELECT seq FROM messages WHERE queue = q AND sent_at < enqueued_at AND sent_at < before ORDER BY sent_at LIMIT 250);
BEGIN
    IF expired = '{}' THEN RETURN false; END IF;
    PERFORM remove(q, true, expired);
    RETURN true;
END $$;

-- Deletes old keys, and the messages of queues that a restored control plane does not know any more.
-- It also takes over the totals of sessions that have ended.
CREATE FUNCTION clean_up() RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    now CONSTANT bigint := now_ms();
    ended record;
BEGIN
    DELETE FROM deduplication WHERE (expires_at < now) IS TRUE AND key = ANY (ARRAY(
        SELECT key FROM deduplication WHERE expires_at < now ORDER BY expires_at LIMIT 100000 FOR UPDATE SKIP LOCKED));
    FOR ended IN DELETE FROM totals WHERE backend <> ALL (ARRAY(SELECT pid FROM pg_stat_activity)) RETURNING * LOOP
        PERFORM add_to_totals(ended.queue, ended.messages, ended.bytes);
    END LOOP;
    DELETE FROM totals WHERE backend = pg_backend_pid() AND messages = 0 AND bytes = 0;
    PERFORM expire(queue, 15 * 86400) FROM (SELECT DISTINCT queue FROM totals) known;
END $$;
