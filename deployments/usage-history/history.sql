-- See README.md.
CREATE TABLE usage_history (
    day          date        NOT NULL,
    account      text        NOT NULL,  -- one budget or meter of one customer
    period_start timestamptz NOT NULL,
    budget       text,
    org          text,
    key_name     text,
    model        text,
    used         numeric     NOT NULL
);
CREATE INDEX ON usage_history (account, period_start);
CREATE INDEX ON usage_history (org, day);
