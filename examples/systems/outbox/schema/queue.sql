-- A durable transport. Each row is one physical delivery: a message that was sent twice is here
-- twice, under two delivery ids and one message id.

-- A payload's amount, or null if it is unreadable. IS JSON would avoid the exception, but needs PostgreSQL 16.
CREATE FUNCTION amount_of(payload text) RETURNS numeric LANGUAGE plpgsql IMMUTABLE STRICT AS $$
BEGIN
    RETURN CASE jsonb_typeof(payload::jsonb -> 'amount')
           WHEN 'number' THEN (payload::jsonb ->> 'amount')::numeric END;
EXCEPTION WHEN invalid_text_representation OR untranslatable_character
          OR numeric_value_out_of_range THEN
    RETURN NULL;
END $$;

CREATE TABLE delivery (
    delivery_id     bigint      GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    msg_id          text        NOT NULL,
    payload         text        NOT NULL, -- exactly as sent; may be invalid JSON
    amount          numeric     GENERATED ALWAYS AS (amount_of(payload)) STORED,
    acked_at        timestamptz,
    buried_at       timestamptz, -- set when it becomes a dead letter
    failures        integer     NOT NULL DEFAULT 0 CHECK (failures >= 0),
    last_error      text,
    next_attempt_at timestamptz NOT NULL DEFAULT now(),
    created_at      timestamptz NOT NULL DEFAULT now(),
    CHECK (acked_at IS NULL OR buried_at IS NULL)
);

CREATE INDEX delivery_due ON delivery (next_attempt_at, delivery_id)
    WHERE acked_at IS NULL AND buried_at IS NULL;
CREATE INDEX delivery_message ON delivery (msg_id);

-- Abandoned deliveries. A redriven letter is kept, with a link to its new delivery.
CREATE TABLE dead_letter (
    letter_id   bigint      GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    delivery_id bigint      NOT NULL UNIQUE REFERENCES delivery (delivery_id),
    msg_id      text        NOT NULL,
    payload     text        NOT NULL,
    failures    integer     NOT NULL,
    reason      text        NOT NULL CHECK (reason IN ('CONFLICT', 'UNREADABLE', 'FAILURES')),
    error       text        NOT NULL,
    buried_at   timestamptz NOT NULL DEFAULT now(),
    redriven_at timestamptz,
    redriven_as bigint      UNIQUE REFERENCES delivery (delivery_id),
    CHECK ((redriven_at IS NULL) = (redriven_as IS NULL))
);

CREATE INDEX dead_letter_waiting ON dead_letter (letter_id) WHERE redriven_at IS NULL;

-- Dead index entries pile up where consumers start to scan. So vacuum after a fixed number of changes, however large
-- the table is.
ALTER TABLE delivery SET (autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 1000);
