-- The receiver's tables. An inbox row and its booking are written in one transaction.

-- Processed messages. If two consumers race for one message, the primary key picks the winner.
CREATE TABLE inbox (
    msg_id       text        PRIMARY KEY,
    payload      jsonb       NOT NULL,
    processed_at timestamptz NOT NULL DEFAULT now()
);

CREATE INDEX inbox_processed ON inbox (processed_at); -- for the purge

CREATE TABLE ledger (
    account text    PRIMARY KEY,
    amount  numeric NOT NULL
);
