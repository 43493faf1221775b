-- Stores an invoice line for each closed period of the export on standard input. See README.md.
\set ON_ERROR_STOP on
BEGIN;  -- a connection pooler keeps a temporary table only within one transaction
CREATE TEMPORARY TABLE export (:columns) ON COMMIT DROP;
\copy export FROM pstdin WITH (FORMAT csv, HEADER)

SELECT bool_or(coalesce(budget, '') = :'budget') IS FALSE AS is_unknown FROM export \gset
\if :is_unknown
    DO $$ BEGIN RAISE 'no row of the export has this budget; set its name with -v budget=NAME'; END $$;
\endif

WITH closed AS (
    SELECT account, coalesce(period_start, '-infinity')::timestamptz AS period_start, period_end::timestamptz,
        coalesce(:"key", '') AS customer, coalesce(overage_plan, '') AS plan, overage::numeric,
        -- If two periods have one start, the longer one has the usage, and the table has room only for that.
        row_number() OVER (PARTITION BY account, period_start ORDER BY period_end DESC) > 1 AS repeats_start
    FROM export
    WHERE closed::boolean AND coalesce(budget, '') = :'budget' AND period_end::timestamptz > :'since'
), due AS (
    SELECT c.*, round(c.overage * price, 2) AS amount, CASE
        WHEN c.overage IS NULL THEN 'skipped: the period has no statement'
        WHEN repeats_start THEN 'skipped: another period has the same start'
        WHEN i.account IS NOT NULL THEN 'skipped: the period was invoiced with another end'
        WHEN price IS NULL THEN 'skipped: quorate.prices lacks the plan'
    END AS problem
    FROM closed c LEFT JOIN quorate.prices USING (plan) LEFT JOIN quorate.invoices i USING (account, period_start)
    WHERE i.period_end IS DISTINCT FROM c.period_end
), stored AS (
    INSERT INTO quorate.invoices
    SELECT account, period_start, period_end, customer, plan, overage, amount FROM due WHERE problem IS NULL
)
-- Names are any text. They must not bring escape codes to the terminal, or forge a cell or a line.
SELECT regexp_replace(customer, '[[:cntrl:]|]', '?', 'g'), period_end, regexp_replace(plan, '[[:cntrl:]|]', '?', 'g'),
    overage, coalesce(problem, amount::text)
FROM due ORDER BY customer, period_end;
COMMIT;
