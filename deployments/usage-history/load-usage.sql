-- See README.md.
LOCK TABLE usage_history IN EXCLUSIVE MODE;  -- one load at a time; readers go on
CREATE TEMPORARY TABLE export (:columns) ON COMMIT DROP;
\copy export FROM pstdin WITH (FORMAT csv, HEADER)
ANALYZE export;

-- A rename gives a running period another account, and its rows must follow, or its usage would count twice. The export
-- does not name the former account, but that has lost its period, while one with the same keys has gained it. If there
-- are several, they are paired by size.
WITH gained AS (
    SELECT account, budget, period_start::timestamptz, (org, key_name, model)::text AS keys,
        rank() OVER (PARTITION BY org, key_name, model, period_start ORDER BY charged::numeric DESC, account)
    FROM export e
    WHERE charged::numeric > 0 AND NOT EXISTS (
        SELECT FROM usage_history h WHERE h.account = e.account AND h.period_start = e.period_start::timestamptz
    )
), lost AS (
    SELECT account, period_start, (org, key_name, model)::text AS keys,
        rank() OVER (PARTITION BY org, key_name, model, period_start ORDER BY sum(used) DESC, account)
    FROM usage_history h
    WHERE period_start IN (SELECT period_start FROM gained) AND NOT EXISTS (
        -- If the account has a later period, this one has only expired.
        SELECT FROM export e WHERE e.account = h.account AND e.period_start::timestamptz >= h.period_start
    )
    GROUP BY account, period_start, org, key_name, model
)
UPDATE usage_history h SET account = gained.account, budget = gained.budget
FROM lost JOIN gained USING (keys, period_start, rank)
WHERE h.account = lost.account AND h.period_start = lost.period_start;

INSERT INTO usage_history (day, account, period_start, budget, org, key_name, model, used)
SELECT :'day'::date, account, period_start::timestamptz, budget, org, key_name, model, charged::numeric - known
FROM export, LATERAL (
    SELECT coalesce(sum(h.used), 0) AS known
    FROM usage_history h
    WHERE h.account = export.account AND h.period_start = export.period_start::timestamptz
) AS history
WHERE period_start IS NOT NULL AND charged::numeric <> known;
