-- The broker's status: one row for each run of `outbox status --record`.

CREATE TABLE broker_status (
    observation bigint      GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    messages    bigint      NOT NULL, -- kept in the stream
    pending     bigint      NOT NULL, -- never delivered
    ack_pending bigint      NOT NULL, -- delivered, and not acknowledged
    dead        bigint      NOT NULL, -- dead letters
    -- Set only in a cluster.
    stream_leader   text,
    consumer_leader text,
    observed_at timestamptz NOT NULL DEFAULT now()
);
