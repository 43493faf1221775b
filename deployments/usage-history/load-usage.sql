-- See README.md.
LOCK TABLE usage_history IN EXCLUSIVE MODE;  -- one load at a time; readers go on
CREATE TEMPORARY TABLE export (:columns);
\copy export FROM pstdin WITH (FORMAT csv, HEADER)

INSERT INTO usage_history (day, account, period_start, budget, org, key_name, model, used)
SELECT :'day'::date, account, period_start::timestamptz, budget, org, key_name, model, charged::numeric - known
FROM export, LATERAL (
    SELECT coalesce(sum(h.used), 0) AS known
    FROM usage_history h
    WHERE h.account = export.account AND h.period_start = export.period_start::timestamptz
) AS history
WHERE period_start IS NOT NULL AND charged::numeric <> known;
