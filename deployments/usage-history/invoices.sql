-- Stores an invoice line for each closed period of the export on standard input. See README.md.
\set ON_ERROR_STOP on
\if :{?key}    \else \set key org         \endif
\if :{?budget} \else \set budget tokens   \endif
\if :{?meter}  \else \set meter billed    \endif
\if :{?since}  \else \set since -infinity \endif

SET client_min_messages = warning;

-- You fill these two.
CREATE TABLE IF NOT EXISTS plan_history (
    org text, since timestamptz, plan text NOT NULL, included numeric NOT NULL, price numeric NOT NULL,
    PRIMARY KEY (org, since)
);
CREATE TABLE IF NOT EXISTS releases (
    org text, period_end timestamptz, adjustment numeric NOT NULL,
    PRIMARY KEY (org, period_end)
);

-- The job fills these two. ALTER TABLE also extends those of an older copy of this script, whose rows of
-- closed_periods have no limit, because it is subtracted from their tokens.
CREATE TABLE IF NOT EXISTS closed_periods (
    org text, is_meter boolean, period_start timestamptz, period_end timestamptz NOT NULL, tokens numeric NOT NULL,
    PRIMARY KEY (org, is_meter, period_start)
);
CREATE TABLE IF NOT EXISTS invoices (
    org text, period_end timestamptz, tokens numeric NOT NULL CHECK (tokens >= 0),
    PRIMARY KEY (org, period_end)
);
ALTER TABLE invoices
    ADD IF NOT EXISTS plan text,
    ADD IF NOT EXISTS amount numeric,
    ADD IF NOT EXISTS carry numeric NOT NULL DEFAULT 0,
    ADD IF NOT EXISTS note text;
ALTER TABLE closed_periods
    ADD IF NOT EXISTS charged numeric,
    ADD IF NOT EXISTS "limit" numeric,
    ADD IF NOT EXISTS imported numeric,
    ADD IF NOT EXISTS credit numeric NOT NULL DEFAULT 0,
    ADD IF NOT EXISTS unplaced numeric,
    ADD IF NOT EXISTS shortened boolean,
    ADD IF NOT EXISTS away_at_start text,
    ADD IF NOT EXISTS away_at_end text,
    ADD IF NOT EXISTS refunded numeric;

BEGIN;
LOCK TABLE invoices IN EXCLUSIVE MODE;  -- one run at a time; readers go on

-- 1. Read the export. Usage is in the meter's row, or in the budget's if there is no meter.

CREATE TEMPORARY TABLE export (:columns);
\copy export FROM pstdin WITH (FORMAT csv, HEADER)
UPDATE export SET budget = '' WHERE budget IS NULL;

CREATE FUNCTION pg_temp.counted(budget text, meter text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    names text[] := ARRAY(SELECT DISTINCT e.budget FROM export e ORDER BY 1);
    wanted text[] := array_remove(ARRAY[coalesce(nullif(meter, ''), 'none'), budget], 'none');
BEGIN
    IF wanted = '{}' OR names <> '{}' AND NOT wanted <@ names THEN
        RAISE 'budget=% and meter=% must name rows of the export, which has %', budget, meter, names
            USING HINT = 'Set -v budget=NAME, and -v meter=NAME or -v meter=none.';
    END IF;
    RETURN wanted[1];
END $$;
SELECT pg_temp.counted(:'budget', :'meter') AS counted \gset

CREATE TEMPORARY TABLE periods AS
SELECT coalesce(:"key", '') AS org, budget <> :'budget' AS is_meter,
    coalesce(period_start::timestamptz, period_end::timestamptz - interval '1 day', '-infinity') AS period_start,
    max(CASE WHEN closed::boolean THEN period_end::timestamptz ELSE 'infinity' END) AS period_end,
    sum(CASE budget WHEN :'counted' THEN charged::numeric ELSE 0 END) AS tokens,
    sum(charged::numeric) AS charged,
    sum("limit"::numeric) AS "limit",
    sum(imported::numeric) AS imported,
    sum(from_balance::numeric - corrected_to_balance::numeric
        + CASE budget WHEN :'counted' THEN corrected::numeric ELSE 0 END) AS credit,
    sum(unplaced::numeric) AS unplaced,
    bool_or(shortened::boolean) AS shortened,
    max(away_at_start) AS away_at_start,
    max(away_at_end) AS away_at_end,
    sum(corrected::numeric - corrected_to_balance::numeric) FILTER (WHERE budget = :'counted') AS refunded
FROM export
WHERE budget IN (:'budget', :'counted')
GROUP BY 1, 2, 3;
CREATE INDEX ON periods (org);

-- A closed period changes only if a restore has undone the renewal that ended it.
DELETE FROM closed_periods c USING periods p
WHERE (c.org, c.is_meter, c.period_start) = (p.org, p.is_meter, p.period_start)
    AND isfinite(p.period_end) AND p.period_end > :'since' AND (p.period_end > c.period_end OR c."limit" IS NULL);
INSERT INTO closed_periods
SELECT * FROM periods WHERE isfinite(period_end) AND period_end > :'since'
ON CONFLICT DO NOTHING;

-- 2. Find the plan of each period that has no invoice yet.

CREATE TEMPORARY TABLE history AS
SELECT org::text, plan::text, included::numeric, price::numeric, since::timestamptz,
    lead(since::timestamptz, 1, 'infinity') OVER (PARTITION BY org ORDER BY since) AS until
FROM plan_history;
ALTER TABLE history ALTER since SET NOT NULL, ALTER included SET NOT NULL, ALTER price SET NOT NULL;
CREATE INDEX ON history (org);
ANALYZE periods, closed_periods, invoices, history;

-- A downgrade takes effect at the period's end, so the largest plan counts. One that ends in the first hour belongs to
-- the period before.
CREATE FUNCTION pg_temp.plan_of(customer text, period_start timestamptz, period_end timestamptz)
RETURNS SETOF history LANGUAGE sql STABLE AS $$
    SELECT * FROM history
    WHERE org = customer AND since < period_end AND until >= least(period_start + interval '1 hour', period_end)
    ORDER BY price > 0 DESC, included DESC, since DESC
    LIMIT 1
$$;

CREATE TEMPORARY TABLE due AS
SELECT c.*, p.plan, p.price, r.org IS NOT NULL AS is_released, c.tokens + coalesce(r.adjustment, 0) AS used,
    greatest(0, l.included - coalesce(c.imported, 0)) AS included, d.periods_differ,
    p.included AS plan_included, l.included AS granted,
    (SELECT carry FROM invoices i WHERE i.org = c.org ORDER BY i.period_end DESC LIMIT 1) AS last_carry
FROM (
    SELECT org, period_end, min(period_start) AS period_start, sum(tokens) AS tokens, sum(credit) AS credit,
        bool_or(NOT is_meter) AS has_budget, sum(charged) FILTER (WHERE NOT is_meter) AS charged,
        sum("limit") FILTER (WHERE NOT is_meter) AS "limit",
        sum(imported) FILTER (WHERE NOT is_meter OR :'budget' = 'none') AS imported,
        sum(refunded) AS refunded, max(unplaced) AS unplaced, bool_or(shortened) AS shortened,
        max(away_at_start) AS away_at_start, max(away_at_end) AS away_at_end
    FROM closed_periods c
    WHERE NOT EXISTS (SELECT FROM invoices i WHERE i.org = c.org AND i.period_end >= c.period_end)
    GROUP BY org, period_end
) c
LEFT JOIN releases r USING (org, period_end)
LEFT JOIN LATERAL pg_temp.plan_of(c.org, c.period_start, c.period_end) p ON true
CROSS JOIN LATERAL (  -- the other account's period goes on
    SELECT count(*) > 0 AS periods_differ FROM (TABLE periods UNION ALL TABLE closed_periods) o
    WHERE o.org = c.org AND o.period_start < c.period_end AND c.period_end < o.period_end
) d
CROSS JOIN LATERAL (  -- the export's limit is a custom one, or that of the last request's plan
    SELECT CASE
        WHEN NOT has_budget THEN CASE WHEN periods_differ THEN 0 ELSE p.included END
        WHEN "limit" IS NULL THEN 0  -- an older copy has subtracted it
        WHEN "limit" = 0 THEN p.included  -- it may be a suspension
        -- An account cannot store a plan of 0, so it shows the limit of another plan.
        WHEN p.included = 0 AND "limit" IN (SELECT DISTINCT included FROM history) THEN 0
        WHEN "limit" NOT IN (SELECT included FROM history h WHERE h.org = c.org) THEN "limit"
        WHEN charged > p.included THEN greatest("limit", p.included)  -- it may be custom, and equal an old plan's
        ELSE p.included
    END AS included
) l;
CREATE INDEX ON due (org);
ANALYZE due;

-- 3. Withhold what cannot be computed. A problem holds up the customer's later periods too, because they need its
-- carry. A period that waits is invoiced together with the next one.

CREATE TEMPORARY TABLE verdicts AS
SELECT org, period_end, last_carry, periods_differ, inherits,
    CASE
        WHEN plan IS NULL THEN 'plan_history has no plan for this period; add it'
        WHEN is_released OR price = 0 THEN NULL
        WHEN away_at_start IS NOT NULL AND (used > included OR away_at_end IS NOT NULL) AND NOT inherits
            THEN 'it has late usage from ' || away_at_start || ', which an earlier period may have included; ' || how
        WHEN 0 IN ("limit", plan_included) AND granted > 0 AND used > 0
            THEN 'its limit is ' || "limit" || ', but its plan includes ' || plan_included
                || '; correct plan_history or, to include ' || granted || ', ' || how
        WHEN shortened AND EXISTS (SELECT FROM invoices i WHERE i.org = d.org AND i.period_end > d.period_start)
            THEN 'a restore has reopened it, so a part of it is invoiced already; ' || how
    END AS problem,
    CASE
        WHEN periods_differ
            THEN 'the periods of budget and meter differ; give both one anchor, and their next common end invoices it'
        WHEN away_at_end IS NOT NULL AND NOT is_released
            THEN away_at_end || ' had not reported at its end; wait for the next period''s invoice, or ' || how
    END AS waits
FROM due d,
    format('release it with INSERT INTO releases VALUES (%L, %L, 0), where 0 is the usage to add', org, period_end) how,
    LATERAL (  -- late usage first takes what the period before has left, unless a lower price may apply to the rest
        SELECT count(*) > 0 AS inherits FROM due e
        WHERE e.org = d.org AND e.period_end = d.period_start AND e.away_at_end IS NOT NULL AND NOT e.is_released
            AND e.price >= d.price
    ) i;
CREATE INDEX ON verdicts (org);
ANALYZE verdicts;

-- 4. Invoice the rest in order. Periods of budget and meter that differ count as one, up to their common end. Credit
-- pays first, and what is left of it is carried to the next period.

DO $$
DECLARE
    period record;
    customer text;
    invoiced_until timestamptz;
    total record;
    terms history;
    unused numeric;  -- what the period before has left of its included amount, if it has waited for late usage
    excess numeric;
    carry numeric;
    prepaid numeric;
    overage numeric;
    waived numeric;
BEGIN
    FOR period IN
        SELECT * FROM verdicts JOIN (
            SELECT org, max(period_end) AS ready_until FROM verdicts v
            WHERE waits IS NULL AND NOT EXISTS (
                SELECT FROM verdicts e WHERE e.org = v.org AND e.period_end <= v.period_end AND e.problem IS NOT NULL)
            GROUP BY org
        ) r USING (org)
        WHERE period_end <= ready_until AND NOT periods_differ
        ORDER BY org, period_end
    LOOP
        IF period.org IS DISTINCT FROM customer THEN
            customer := period.org;
            invoiced_until := '-infinity';
            unused := 0;
            carry := coalesce(period.last_carry, 0);
        END IF;
        SELECT sum(used - included) - CASE WHEN bool_or(inherits) THEN unused ELSE 0 END AS net,
            greatest(0, sum(used - included) FILTER (WHERE price > 0)) AS billable,
            sum(credit) AS credit, min(period_start) AS period_start,
            sum(plan_included - granted) FILTER (WHERE "limit" IS NOT NULL) AS lowered,
            sum(refunded) AS refunded, sum(unplaced) AS unplaced, bool_or(shortened) AS shortened
        INTO total FROM due JOIN verdicts USING (org, period_end)
        WHERE org = customer AND period_end > invoiced_until AND period_end <= period.period_end;
        SELECT * INTO terms FROM pg_temp.plan_of(customer, total.period_start, period.period_end);

        excess := greatest(0, total.net);
        unused := CASE WHEN period.waits IS NULL THEN 0 ELSE excess - total.net END;
        prepaid := least(excess, greatest(0, carry + total.credit));
        overage := least(excess - prepaid, total.billable);
        waived := excess - prepaid - overage;
        carry := carry + total.credit - prepaid;
        invoiced_until := period.period_end;
        INSERT INTO invoices (org, period_end, tokens, plan, amount, carry, note)
        VALUES (customer, period.period_end, overage, terms.plan,
            round(overage * terms.price, 2), carry, concat_ws(', ',
                CASE WHEN waived > 0 THEN waived || ' waived' END,
                CASE WHEN excess > 0 AND total.lowered > 0 THEN total.lowered || ' less included than in the plan' END,
                CASE WHEN total.refunded > 0 THEN total.refunded || ' credited for refunds of earlier periods' END,
                CASE WHEN total.unplaced > 0 THEN total.unplaced || ' of refunds unplaced' END,
                CASE WHEN total.shortened THEN 'a restore has lost usage' END));
    END LOOP;
END $$;
ANALYZE invoices;

SELECT org, period_end, tokens, plan, amount, carry, note
FROM invoices JOIN verdicts USING (org, period_end)
ORDER BY org, period_end;

SELECT org, period_end, 'withheld: ' || coalesce(problem, waits, 'it follows a withheld period') AS problem
FROM verdicts v
WHERE NOT EXISTS (SELECT FROM invoices i WHERE i.org = v.org AND i.period_end >= v.period_end)
ORDER BY org, period_end;
COMMIT;
