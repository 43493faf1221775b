-- Creates the tables of invoices.sql, in a schema of their own. Run it once. See README.md.
\set ON_ERROR_STOP on
BEGIN;
CREATE SCHEMA quorate;

CREATE TABLE quorate.prices (
    plan  text    PRIMARY KEY,  -- empty for a budget without a counter
    price numeric NOT NULL      -- of each unit of overage
);
CREATE TABLE quorate.invoices (
    account      text,
    period_start timestamptz,
    period_end   timestamptz NOT NULL,
    customer     text        NOT NULL,
    plan         text        NOT NULL,
    overage      numeric     NOT NULL,
    amount       numeric     NOT NULL,
    PRIMARY KEY (account, period_start)
);
COMMIT;
