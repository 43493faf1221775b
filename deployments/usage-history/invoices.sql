-- See README.md.
\set ON_ERROR_STOP on
\set since -infinity
BEGIN;
SET LOCAL client_min_messages = warning;
CREATE TABLE IF NOT EXISTS closed_periods (
    org text, is_meter boolean, period_start timestamptz, period_end timestamptz NOT NULL, tokens numeric NOT NULL,
    PRIMARY KEY (org, is_meter, period_start)
);
CREATE TABLE IF NOT EXISTS invoices (
    org text, period_end timestamptz, tokens numeric NOT NULL CHECK (tokens >= 0),
    PRIMARY KEY (org, period_end)
);
LOCK TABLE invoices IN EXCLUSIVE MODE;
CREATE TEMPORARY TABLE export (:columns);
\copy export FROM pstdin WITH (FORMAT csv, HEADER)

-- The meter adds what was used, and the budget subtracts what top-ups have paid and what the plan includes.
CREATE TEMPORARY TABLE periods AS
SELECT coalesce(org, '') AS org, budget = 'billed' AS is_meter,
    coalesce(period_start::timestamptz, period_end::timestamptz - interval '1 day', '-infinity') AS period_start,
    max(CASE WHEN closed::boolean THEN period_end::timestamptz ELSE 'infinity' END) AS period_end,
    sum(CASE budget WHEN 'billed' THEN charged::numeric - corrected::numeric + corrected_to_balance::numeric
        ELSE -from_balance::numeric - greatest(0, "limit"::numeric - imported::numeric) END) AS tokens
FROM export
WHERE budget IN ('billed', 'tokens')
GROUP BY 1, 2, 3;

-- A closed period changes only if a restore has undone the renewal that ended it.
INSERT INTO closed_periods
SELECT * FROM periods WHERE isfinite(period_end) AND period_end > :'since'
ON CONFLICT (org, is_meter, period_start) DO UPDATE SET period_end = excluded.period_end, tokens = excluded.tokens
WHERE excluded.period_end > closed_periods.period_end;
ANALYZE periods, closed_periods, invoices;

WITH earlier AS (
    SELECT org, max(period_end) AS last_end FROM invoices GROUP BY org
), totals AS (  -- the sum from a customer's last invoice up to the end of each period
    SELECT org, period_end, sum(sum(tokens)) OVER (PARTITION BY org ORDER BY period_end) AS total
    FROM closed_periods LEFT JOIN earlier USING (org)
    WHERE period_end > coalesce(last_end, '-infinity')
    GROUP BY org, period_end
), added AS (
    INSERT INTO invoices
    SELECT org, period_end, greatest(0, total - lag(total, 1, 0) OVER (PARTITION BY org ORDER BY period_end))
    FROM totals t
    WHERE NOT EXISTS (  -- the other account's period goes on
        SELECT FROM (TABLE periods UNION ALL TABLE closed_periods) p
        WHERE p.org = t.org AND p.period_start < t.period_end AND t.period_end < p.period_end)
    RETURNING *
)
SELECT * FROM added ORDER BY org, period_end;

SELECT org, min(period_end) AS period_end, 'withheld: the periods of budget and meter differ' AS problem
FROM closed_periods p
WHERE NOT EXISTS (SELECT FROM invoices i WHERE i.org = p.org AND i.period_end >= p.period_end)
GROUP BY org ORDER BY org;
COMMIT;
